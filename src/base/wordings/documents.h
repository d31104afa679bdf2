#pragma once

#include <array>

#include "base/wordings/wording.h"

// Sentences about documents, and the files that they come from.
namespace murmur {

// clang-format off
inline constexpr auto kDocumentWordings = std::to_array<Wording>({
    // Reading documents
    {"reading_late", "the documents were not read in time"},
    {"deadline_came_first", "the deadline came first"},
    {"could_not_read", "{node} could not read the documents: {cause}"},
    {"nobody_could_read", "no member could read: {cause}"},
    {"no_reader_did_jobs", "no reader could do the jobs"},
    {"no_reader_for_supervisor", "no member can read for the supervisor {node}, which must not get "
                                 "the documents; wait for this node's engine, or choose another "
                                 "plan"},
    {"supervisor_read_itself", "There is no other member, so the supervisor read the passages "
                               "itself."},
    {"extracts_dropped", "The oldest extracts did not fit the supervisor's context."},
    {"reader_too_weak", "{node} did not read: its model is much weaker than that of {leader}."},
    {"leader_replaced", "{node} failed, so {successor} went on."},
    {"messages_dropped", "The model did not get the oldest {count} messages, to leave room for "
                         "the documents."},
    {"not_in_files", "Not in the text that was read, so check: {items}."},
    {"answer_unsupported", "No sentence in the text matches this answer. Check it."},
    {"no_search_needed", "the request is about the chat, so nothing was searched"},
    {"pages_read", "About {read} of {pages} pages were read."},
    {"other_plans_read_more", "The plan best searches longer, and read-all reads every part."},
    {"list_too_long", "The answer is incomplete: more was found than the model's context holds. "
                      "Ask without a schema to get the whole list."},
    {"items_invented", "Left out, because their words are not in the text: {count} of the "
                       "readers' items."},
    {"items_repeated", "Equal items are listed once. The readers named {count} with the "
                       "repetitions."},
    {"notes_cut", "Some notes were cut instead of joined: {cause}."},
    {"parts_not_read", "Some parts were not read, so the answer may be incomplete: {cause}."},
    {"reranker_late", "The reranker was not used: it took too long."},
    {"reranker_failed", "The reranker was not used: {cause}."},
    {"reranker_removed", "it was removed"},
    {"tools_withheld", "the model got no tools, so that no text in a document can call one"},
    {"only_place_read", "The question names {places}, so nothing else was read."},
    {"place_page", "page {page}"},
    {"place_pages", "pages {first} to {last}"},
    {"no_such_page", "No file has text on a page {page}, so the question was taken as one about "
                     "everything."},
    {"opening_kept", "The model got the first {lines} lines of the long message as instructions."
                     " It saw later rules only if the search found them."},
    {"file_left_out", "left out: {cause}"},
    {"too_long_for_context", "too long for the context, so read as a document: {message}"},
    {"too_long_for_question", "too long for a question, so read as a document: {message}"},
    {"system_message", "the system message"},
    {"earlier_answer", "an earlier answer"},
    {"tool_result", "a tool's result"},
    {"your_message", "your message, with the question \"{question}\""},

    // Openings of answers that code writes
    {"not_found_in_text", "Not found in the whole text."},
    {"not_found_in_pages", "Not found in about {read} of {pages} pages."},
    {"items_found", "Found {count}:"},
    {"frequent_words", "The most frequent words:"},
    {"occurs_once", "“{phrase}” occurs once."},
    {"occurs", "“{phrase}” occurs {times} times."},
    {"occurs_at_line_starts", "“{phrase}” occurs {times} times, {starts} of them at the start of a "
                              "line."},

    // Gaps in the text of a file
    {"characters_damaged", "some characters are damaged, the first in line {line}"},
    {"encoding_guessed", "its encoding is a guess ({encoding}); if letters are wrong, save it as "
                         "UTF-8"},
    {"picture_not_read", "a picture or embedded object is not read"},
    {"pictures_not_read", "{count} pictures or embedded objects are not read"},
    {"symbols_not_read", "symbols in special fonts are not read, and appear as question marks: "
                         "{count}"},
    {"cells_not_computed", "formulas without a stored result are empty: {count}; open the "
                           "workbook, and save it again"},
    {"hidden_cells_read",
     "the sheet {sheet} has hidden rows or columns, which are read too"},
    {"sheet_hidden", "the hidden sheet {sheet} is not read"},
    {"part_not_read", "{part} is not read: it {cause}"},
    {"more_gaps", "there are {count} more such gaps"},
    {"pages_are_pictures", "pages that are pictures, such as scans, are not read, except for a "
                           "few typed words: {pages}; run text recognition (OCR) on the file"},
    {"sticky_notes_not_read", "sticky notes are not read: {count}"},
    {"page_without_text", "page {page} has no text"},
    {"pages_without_text", "pages {pages} and {last} have no text"},
    {"page_range_without_text", "pages {pages} have no text"},
    {"page_range", "{first} to {last}"},
    {"more_pages", "{count} more"},
    {"text_may_be_missing", "the file is damaged, so text may be missing"},
    {"asian_text_missing", "text in Asian fonts is missing; install poppler-data on the node"},

    // Refused files. The cause follows the name of the file.
    {"file_refused", "{file} {cause}"},
    {"file_empty", "is empty; check that it is the right file, and that it was saved"},
    {"file_blank", "has only white space; check the file"},
    {"file_binary", "is binary data or damaged, and not a document that Murmur knows; export it as "
                    "text, PDF, DOCX or XLSX"},
    {"file_encoding_unknown", "is in an encoding that cannot be recognised; save it as UTF-8"},
    {"file_picture", "is a picture that cannot be read here; use a photo viewer to export it as "
                     "a JPEG or PNG file"},
    {"file_recording", "is a picture, sound or video; give its text or a transcript"},
    {"file_archive", "is a compressed file or an archive; unpack it first"},
    {"file_zip", "is a ZIP archive; unpack it, and give the files in it"},
    {"file_database", "is a database; export its tables as CSV"},
    {"file_old_office", "is in an old format of Office, such as .doc, .xls or .ppt; save it as "
                        "DOCX, XLSX, PPTX or PDF"},
    {"file_rtf", "is in Rich Text Format, which Murmur does not read; save it as DOCX or text"},
    {"file_excel", "is a binary Excel workbook (.xlsb), which Murmur does not read; save it as "
                   "XLSX"},
    {"sheet_not_chosen", "has several sheets; choose one with --sheet: {sheets}"},
    {"sheet_unknown", "has no sheet of that name; choose one with --sheet: {sheets}"},
    {"file_no_workbook", "is not a workbook; give a table as XLSX, ODS or CSV, or documents in a "
                         "folder"},
    {"file_iwork", "is a file of Pages, Numbers or Keynote; export it as DOCX, PDF or CSV"},
    {"file_only_pictures", "has only pictures or embedded files; run text recognition (OCR) on "
                           "them"},
    {"file_web_page_empty", "is a web page without text, perhaps because scripts fill it; open it "
                            "in a browser and print it as a PDF"},
    {"file_scan", "has no text, so it is probably a scan; run text recognition (OCR) on it, for "
                  "example with ocrmypdf"},
    {"file_office_locked", "is locked with a password; open it, and save a copy without one"},
    {"file_zip_locked", "is locked with a password; save a copy without one"},
    {"file_pdf_locked", "is locked with a password; open it, and save or print a copy without one"},
    {"file_damaged", "is a damaged or incomplete {format}; download, copy or export it again"},
    {"format_word_or_zip", "document or ZIP archive"},
    {"file_needs_fonts", "needs tables of Asian fonts; install the package poppler-data on the "
                         "node's device"},
    {"pdftotext_missing", "is a PDF, but the node's device lacks the program pdftotext; install "
                          "Poppler there, as murmur doctor says"},
    {"pdftotext_too_old", "is a PDF, but pdftotext on the node's device is too old; install "
                          "Poppler 22.05 or later"},
    {"pdftotext_not_started", "could not be passed to pdftotext ({cause}); try again"},
    {"file_too_large", "{limit}; split it, and give only the part that you need"},
    {"over_megabytes", "has more than {megabytes} MB"},
    {"over_tokens", "has more text than the limit of {tokens} tokens"},
    {"over_unpacked", "unpacks to more than {megabytes} MB"},
    {"over_memory", "needs more than {megabytes} MB of memory to read"},
    {"over_device", "needs more memory or time to read than this device has"},
    {"not_arrived_whole", "did not arrive whole"},
    {"file_too_slow", "takes more than {seconds} s to read; split it, or try again when the "
                      "device is less busy"},
    {"file_reader_ended", "could not be read, because its reader ended with {exit}; it may be "
                          "damaged, so export it again or in another format"},
    {"file_must_wait", "has to wait, because this node is reading too many other files; try again "
                       "in a minute"},
    {"file_not_now", "cannot be read now ({cause}); try again in a minute"},
    {"tables_too_long", "a table of more than {tokens} tokens cannot be read word by word; ask for "
                        "a calculation, or for certain rows"},
    {"files_too_long", "with {file} the files have about {tokens} tokens, but one request can "
                       "have {tokens_max}; ask about fewer files"},
    {"too_many_files", "too many files wait to be read; try again"},
    {"document_not_found", "this node has no document {id}: it keeps documents only in memory, "
                           "and the oldest make room for new ones; upload the file with POST "
                           "/murmur/documents, or send its bytes"},

    // A calculation on a table, in words
    {"table_rows", "Rows"},
    {"table_count", "Number of rows"},
    {"table_distinct", "Number of different values of {column}"},
    {"table_sum", "Sum of {column}"},
    {"table_mean", "Mean of {column}"},
    {"table_median", "Median of {column}"},
    {"table_least", "Least {column}"},
    {"table_most", "Greatest {column}"},
    {"table_spending", "spending [negative {column}]"},
    {"table_year", "year of {column}"},
    {"table_month", "month of {column}"},
    {"table_row_number", "row number"},
    {"table_where", "{what} where {conditions}"},
    {"table_and", "{first} and {second}"},
    {"table_or", "({first} or {second})"},
    {"table_bracket", "[{what}]"},
    {"table_is", "{column} is {value}"},
    {"table_is_not", "{column} is not {value}"},
    {"table_compared", "{column} {sign} {value}"},
    {"table_contains", "{column} contains {value}"},
    {"table_empty", "empty"},
    {"table_each", "{what}, for each {column}"},
    {"table_highest", "{what}, highest first"},
    {"table_lowest", "{what}, lowest first"},
    {"table_sorted", "{what}, by {column}"},
    {"table_first", "{what}, the first {count}"},
    {"table_answer", "The result is {result}."},
    {"table_two_results", "There are two results: {result} ({query}), or {other} ({other_query})."},
    {"table_calculated", "Calculated: {query} ({rows})"},
    {"table_second_reading", "{node} calculated instead: {query}"},
    {"table_one_row", "1 row"},
    {"table_row_count", "{count} rows"},
    {"table_result", "{result} ({query}: {rows})"},
    {"table_listing", "{query}: {rows}"},
    {"table_computed", "code has run the query; models that agree on its result: {count}"},
    {"table_not_computed", "no query could be trusted"},
    {"table_more_lines", "Only the first {shown} of {count} lines are shown."},
    {"table_cells_unread", "Rows left out because their {column} cannot be read: {count}, such as"
                           " “{cell}”."},
    {"table_rows_broken", "Rows left out because they have more cells than the header: {count}, "
                          "such as “{row}”."},
    {"table_rows_unsure", "Rows with a word that text recognition was unsure of: {count}. Check "
                          "the original."},
    {"table_cells_empty", "Rows left out because their {column} is empty: {count}."},
    {"table_totals_left_out", "Rows left out because they are totals of other rows: {count}."},
    {"table_cell_guessed", "In {column}, “{cell}” was read as {value}. Check that."},
    {"table_name_guessed", "The question does not name “{name}”, so check that this is the "
                           "calculation that you mean."},
    {"table_chosen", "Calculated on {tables}. Other tables were not used: {count}."},
    {"table_joined", "Tables with the same columns count as one: {tables}."},
    {"table_both_signs", "This result nets {positive} against {negative}. Check that you mean "
                         "both."},
    {"table_most_negative", "If you mean the largest negative {column}, that is {value}."},
    {"table_word_unused", "Some rows have “{word}”, but the calculation does not use it. Check "
                          "that."},
    {"table_longer_words", "Left out, because they have the word only inside a longer one: "
                           "{cells}. With them, the result is {result}. Check which you mean."},
    {"table_other_reading",
     "Read the other way, the result is {result}. Check which you mean."},
    {"table_total_guessed",
     "Rows such as “{row}” were left out as totals or balances."},
    {"table_total_counted",
     "Rows such as “{row}” were counted, but may be totals or balances."},
    {"table_groups_guessed",
     "In {column}, an empty cell was read as the one above it."},
    {"table_signs_guessed",
     "Amounts with “{sign}” in {column} count as negative."},
    {"table_hidden_counted",
     "Hidden rows were counted: {count}."},
    {"table_units_mixed",
     "These rows differ in {column} ({units}), and nothing was converted. Check that."},
    {"table_heading_guessed",
     "Rows such as “{row}” were left out as headings or notes."},
    {"table_readings_differ", "The question was read in two ways. Check which you mean."},
    {"table_second_declined",
     "{node} found no answer to this in the table. Check the calculation."},
    {"table_word_ignored", "The question says “{word}”, but the calculation does not. Check that."},
    {"table_sum_of_readings",
     "{column} rises like the reading of a meter, by {rise}. Check that you mean its sum."},
    {"table_use", "increase of {column}"},
    {"table_use_period", "This counts from the reading of {first} to that of {last}."},
    {"table_meter_falls", "{column} falls from {before} to {after} on {date}, as with a new "
                          "meter. What was used in that step is unknown. Check that."},
    {"table_parts", "By {column}: {parts}."},
    {"table_rows_overlap", "Rows that count once because the files overlap: {count}."},
    {"table_rows_repeated", "Rows that equal an earlier one, and count too: {count}. Without "
                            "them, {what} is {result}."},
    {"table_rows_failed", "Rows left out as not carried out, because their {column} is {values}: "
                          "{count}."},
    {"table_refunds", "Paid: {paid}. Came back: {back}. The result is the difference."},
    {"table_income_apart", "Money that came in is not subtracted: {amount}."},
    {"table_same_query", "This is the same calculation as for the previous question. Check that."},
    {"table_query_mended", "Murmur has mended the model's calculation, which was: {query}."},
    {"table_nothing_counted", "No row meets all of these conditions. Check them."},
    {"table_tie", "Several tie for the last place, so all of them are shown."},
    {"table_no_number", "No number: {cause}."},
    {"numbers_unchecked", "Murmur did not calculate this, so any number is unchecked: {cause}."},
    {"table_unfit", "the question does not fit this table or its calculations (filter, group, "
                    "count, sum, mean, median, least, most, sort, arithmetic); the columns are "
                    "{columns}"},
    {"table_value_unknown", "no row has “{value}” in {column}"},
    {"table_value_unused", "the model left “{value}” out of its calculation; ask in other words"},
    {"table_lacks_answer", "the table does not seem to say that; its columns are {columns}"},
    {"table_column_unfit",
     "this calculation cannot use {column}, which has cells such as “{cell}”"},
    {"table_senseless", "the model's calculation makes no sense; ask in other words"},
    {"table_no_rows", "no row fits ({query})"},
    {"number_not_computed", "The answer has a number that is not in the table and that nothing "
                            "has calculated. Do not trust it."},

    // Whole texts
    {"text_rewritten", "the members have rewritten the text piece by piece"},
    {"pieces_kept", "Pieces that no model could do, and that are left unchanged: {count}. The "
                    "first is “{text}”."},
    {"pieces_unchanged", "Pieces that came back untranslated: {count}. The first is “{text}”."},
    {"pieces_numbers_differ", "Pieces whose numbers differ from the original: {count}. The first "
                              "is “{text}”."},
    {"pieces_shorter", "Pieces that have fewer sentences than the original, and may lack some: "
                       "{count}. The first is “{text}”."},
    {"pieces_split",
     "Pieces that were done in parts to keep their links or tags, and may read badly: {count}."
     " The first is “{text}”."},
    {"writer_too_small", "{node} did not write: its model is much smaller than that of {leader}."},

    // Text recognition
    {"scans_wait", "pictures whose text is recognised at the first question: {count}"},
    {"text_recognised", "its text was recognised from pictures, so letters and digits may be "
                        "wrong; pages for each device: {devices}"},
    {"quotation_unsure", "Text recognition was unsure of {words} in a quotation. Check the "
                         "original."},
    {"pages_not_recognised", "pages that were not recognised: {count}; it {cause}"},
    {"tesseract_missing", "is a picture or a scan, but no device that may see it has the program "
                          "tesseract; install it on one, as murmur doctor says there"},
    {"tesseract_lacks_language", "seems to be in a language that tesseract lacks ({package}); "
                                 "on the node's device: {command}"},
    {"not_recognised", "could not be recognised ({cause}); scan or export it again"},
    {"scan_blank", "has no text that recognition can find; give a sharper picture, with dark "
                   "letters on a light background, or run a model that sees, such as qwen3.5-2b"},

    // Search by meaning, and libraries
    {"meaning_partial", "The search by meaning covered {done} of {passages} passages. The rest is"
                        " being indexed."},
    {"meaning_failed", "The search by meaning was not used: {cause}."},
    {"meaning_by", "Indexed for the search by meaning on {devices}."},
    {"library_used", "The library {name} has {count} files, and was last changed on {date}."},
    {"library_unknown", "there is no library {name}; murmur library lists those that there are"},
    {"library_name_invalid", "a library needs a name of 1 to 80 bytes, and each file a name of up"
                             " to 512, without control characters"},
    {"library_too_large", "the library {name} would have more than {files} files or {tokens} "
                          "tokens; keep smaller folders as libraries of their own"},
});
// clang-format on

}  // namespace murmur
