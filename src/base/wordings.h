#pragma once

#include <array>
#include <string_view>

// The sentences that a node makes for people. say() fills one in. A released code keeps its meaning
// and the names of its values. A new row needs a translation in web/src, and
// `node tests/sdk/wordings.mjs` copies it to docs/api/codes.md.
namespace murmur {

struct Wording {
  std::string_view code;
  std::string_view english;  ///< has each value once, as {name}
};

// clang-format off
inline constexpr auto kWordings = std::to_array<Wording>({
    // Parts of other sentences
    {"about", "{subject}: {text}"},
    {"kind_open", "open questions"},
    {"kind_fact", "facts"},
    {"kind_number", "numbers"},
    {"kind_choice", "multiple choice"},
    {"outcome_pending", "pending"},
    {"outcome_done", "done"},
    {"outcome_cut", "cut"},
    {"outcome_too_long", "too_long"},
    {"outcome_empty", "empty"},
    {"outcome_refused", "refused"},
    {"outcome_peer_failed", "peer_failed"},
    {"outcome_engine_failed", "engine_failed"},
    {"outcome_late", "late"},
    {"node_outcome", "{node} {outcome}"},
    {"with_detail", "{text} ({detail})"},

    // Remarks on an answer
    {"others_disagreed", "{count} of {members} members answered differently: {answers}"},
    {"member_said", "{node} said {answer}"},
    {"plan_unstable",
     "with M = {layers} and k = {peers}, this node gets {percent}% of the work that it can "
     "do, so its queue grows; ask for fewer, or use auto"},
    {"better_member_away", "{node} knows more, but is away, so {writer} answered"},
    {"better_member_failed", "{node} knows more, but gave no answer, so {writer} answered"},

    // Reasons for the path of an answer
    {"answers_agree", "{agree} of {answers} answers agree"},
    {"alone_under_load", "{node} answered alone, because the others have work"},
    {"spread_under_load", "{node} is about as good as {better}, and has less work"},
    {"best_choice", "{node} is the best choice for {kind}"},
    {"best_for_forms", "{node} is the best choice for tools and formats"},
    {"answers_differ", "the answers differ, and {node} is the best choice for {kind}"},
    {"others_asked_to_learn", "{node} is the best choice for {kind}; the others were asked to "
                              "learn how reliable they are"},
    {"better_is_busy", "{node} knows more, but is busy"},
    {"better_is_slower", "{node} knows more, but is slower"},
    {"better_too_late", "{node} knows more, but might not finish before the deadline"},
    {"better_context_small", "{node} knows more, but its context is too small"},
    {"better_cannot_join", "{node} knows more, but it failed, is too slow for the deadline, or "
                           "its context is too small"},
    {"gave_no_answer", "{node} gave no answer"},
    {"continued_text", "{node} continued the text of a member that failed"},
    {"no_other_node", "no other node can be asked"},
    {"no_other_node_up", "no other node is known to be up"},
    {"no_member_ready", "no member is ready"},
    {"no_layers", "the plan has no layers"},
    {"several_answers", "only the asked node writes several answers (n)"},
    {"own_model_writes_form", "only the node's own model writes answers of this form"},
    {"only_one_proposal", "there was only one proposal"},
    {"always_synthesises", "the plan always synthesises"},
    {"strongest_synthesises", "the strongest member synthesises"},
    {"answers_open_ended", "the answers are open-ended or do not agree"},
    {"no_synthesis", "no synthesis: {outcomes}"},
    {"synthesis_taken_over", "{node} gave no synthesis, so {writer} wrote it"},
    {"synthesis_looped", "the synthesis repeated itself"},
    {"synthesis_late", "the synthesis took too long"},
    {"synthesis_failed", "the synthesis failed: {cause}"},
    {"synthesis_empty", "the synthesis was empty"},
    {"synthesis_cut", "the synthesis was cut"},
    {"selected", "the aggregator chose {node}"},
    {"selection_failed", "the selection failed: {cause}"},
    {"selection_late", "the selection took too long"},
    {"selection_empty", "the selection named no proposal"},
    {"one_sample", "1 sample of {model}"},
    {"samples", "{count} samples of {model}"},
    {"some_samples", "{count} of {wanted} samples of {model}"},
    {"samples_joined", "{samples}, joined by that model"},
    {"model_gone", "no member has {model} any more"},
    {"best_model_failed", "the engines of the best model failed on this prompt"},
    {"documents_fit", "the documents fit into the strongest member's context"},
    {"first_wave_supports", "the first wave of passages supports the answer"},
    {"first_wave_closest", "the first wave of passages came closest"},
    {"wave_supports", "wave {wave} of {waves} of passages supports the answer"},
    {"wave_closest", "wave {wave} of {waves} of passages came closest"},
    {"no_passage_supports", "no passage that was read supports an answer"},
    {"read_everything", "the members read everything, and wrote notes"},
    {"items_listed", "the members listed, and code removed duplicates"},
    {"words_counted", "code counted the words"},
    {"phrase_counted", "code counted the phrase"},
    {"supervisor_answered", "the supervisor answered from the readers' extracts"},

    // Details of a proposal that failed
    {"late_writing", "still being written when its layer closed"},
    {"late_busy", "it was busy with other questions"},
    {"late_no_text", "no text had arrived when its layer closed"},
    {"text_not_needed", "its text was not needed any more"},
    {"silent_too_long", "it sent no text for too long"},
    {"endless_thoughts", "its thoughts did not end"},
    {"nobody_could_write", "no member could write it"},
    {"peer_refused", "{failure}: {cause}"},
    {"peer_too_old", "its Murmur is too old for tools, formats and further sampler settings; "
                     "upgrade it"},
    {"peer_unreachable", "nobody in the cluster can reach it"},
    {"peer_left", "it left the cluster"},
    {"peer_moved", "it moved"},
    {"peer_takes_no_proposals", "it no longer takes proposal requests"},
    {"peer_stream_incomplete", "its answer is not a complete chat completion stream"},
    {"cannot_connect", "cannot connect"},
    {"cannot_send", "cannot send the request"},
    {"no_response", "gave no answer"},
    {"response_broke_off", "broke off in the middle of its answer"},
    {"silence", "silence for too long"},

    // Failures of a request
    {"no_usable_proposal", "there is no usable proposal: {outcomes}"},
    {"with_outcomes", "{cause}; {outcomes}"},
    {"also_asked", "{cause}; also asked: {outcomes}"},
    {"answer_late", "the answer was not complete in time"},
    {"answer_of_node_late", "the answer of {node} was not complete in time"},
    {"aggregation_late", "the deadline passed before the aggregation"},
    {"could_not_finish", "{node} could not finish the answer: {cause}"},
    {"nobody_can_continue", "nobody can continue the answer"},
    {"engines_failed", "the engines of several nodes failed on this prompt, so no engine is "
                       "asked again"},
    {"context_exceeded", "the conversation has {tokens} tokens, but the model's context holds "
                         "{context} (--ctx)"},
    {"includes_answer", "{cause}; that includes {tokens} for the shortest answer"},
    {"in_api_words", "{words} ({cause})"},
    {"queue_full", "the queue is full"},
    {"queue_too_long", "the queue is longer than the time that is left"},
    {"larger_than_queue", "this request needs {generations} generations and {bytes} bytes, but "
                          "the node's whole queue holds {generations_max} and {bytes_max}: send "
                          "a smaller request"},
    {"node_stopping", "the node is stopping"},
    {"body_too_large", "the request body is over the limit of {bytes} bytes"},
    {"texts_too_large", "the request body is over the limit of {bytes} bytes without its files; "
                        "send long texts as files"},
    {"request_too_slow", "the request was not complete in time"},
    {"too_many_requests", "too many large requests are being received; try again"},
    {"too_many_connections", "this node has too many connections; try again"},
    {"key_required", "this node requires a key: send Authorization: Bearer KEY"},
    {"key_wrong", "this node does not accept this key"},
    {"not_this_machine", "{path} works only from the node's own machine"},
    {"no_such_model", "this node has no such model; it has: {models} (with --unknown-model murmur "
                      "it answers for any name)"},
    {"operation_slow", "this takes longer than usual, and may still complete"},
    {"run_not_found", "this node does not remember that answer; it keeps only its latest ones, "
                      "until it stops"},

    // The engine
    {"engine_not_running", "the engine is not running"},
    {"engine_down", "the engine is not running: {cause}"},
    {"engine_restarts", "{cause}; it is being restarted"},
    {"engine_not_restarted", "the engine could not be restarted: {cause}"},
    {"engine_stopping", "the engine is stopping"},
    {"engine_stopped", "the engine was stopped"},
    {"engine_ended", "the engine ended with {exit}"},
    {"engine_killed", "the engine ended with {exit}, perhaps because memory ran out"},
    {"engine_stuck", "the engine was stuck (no output for {seconds} s) and was killed"},
    {"engine_crashed_by_script", "the engine crashed, as the script says"},
    {"engine_start_failed", "{cause} while it started: {output}"},
    {"engine_load_late", "the engine did not load {model} in 15 minutes"},
    {"engine_still_unavailable", "the engine is still unavailable: {cause}"},
    {"engine_request_failed", "the request to the engine failed: {cause}"},
    {"engine_broke_off", "the engine broke off in the middle of an answer"},
    {"engine_rejects_key", "the engine's server rejects this node's key; check --engine-key-file"},
    {"engine_died_twice", "the engine died twice on this request; change it, or restart the node"},
    {"other_model_loading", "another model is being loaded"},

    // Reading documents
    {"reading_late", "the documents were not read in time"},
    {"deadline_came_first", "the deadline came first"},
    {"could_not_read", "{node} could not read the documents: {cause}"},
    {"nobody_could_read", "no member could read: {cause}"},
    {"no_reader_did_jobs", "no reader could do the jobs"},
    {"no_reader_for_supervisor", "no member can read for the supervisor {node}, which must not get "
                                 "the documents; wait for this node's engine, or choose another "
                                 "plan"},
    {"reader_failed_test", "{node} did not read: its model failed a short test of reading."},
    {"reader_test_late", "{node} did not read: it did not finish a short test of reading."},
    {"untested_reader", "{node} read, although no reader passed its test."},
    {"supervisor_read_itself", "There is no other member, so the supervisor read the passages "
                               "itself."},
    {"extracts_dropped", "The oldest extracts did not fit the supervisor's context."},
    {"leader_replaced", "{node} failed, so {successor} went on."},
    {"leader_cannot_judge", "{node}'s model cannot tell whether a text has an answer."},
    {"messages_dropped", "The model did not get the oldest {count} messages, to leave room for "
                         "the documents."},
    {"passages_doubted", "The model doubted that these passages hold the answer. Check the "
                         "sources."},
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
    {"file_left_out", "left out: {cause}"},
    {"too_long_for_context", "too long for the context, so read as a document: {message}"},
    {"too_long_for_question", "too long for a question, so read as a document: {message}"},
    {"system_message", "the system message"},
    {"earlier_answer", "an earlier answer"},
    {"tool_result", "a tool's result"},
    {"your_message", "your message, with the question \"{question}\""},

    // Openings of answers that code writes
    {"not_found_in_part", "Not found in {read} of 1 part."},
    {"not_found_in_parts", "Not found in {read} of {parts} parts."},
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
    {"file_binary", "is binary data or damaged, and not text, HTML, PDF or DOCX; export it in one "
                    "of these formats"},
    {"file_encoding_unknown", "is in an encoding that cannot be recognised; save it as UTF-8"},
    {"file_picture", "is a picture; run text recognition (OCR) on it, for example with tesseract, "
                     "and give the text"},
    {"file_recording", "is a picture, sound or video; give its text or a transcript"},
    {"file_archive", "is a compressed file or an archive; unpack it first"},
    {"file_zip", "is a ZIP archive; unpack it, and give the files in it"},
    {"file_database", "is a database; export its tables as CSV"},
    {"file_old_office", "is in an old format of Office, such as .doc, .xls or .ppt; save it as "
                        "DOCX, PDF or CSV"},
    {"file_rtf", "is in Rich Text Format, which Murmur does not read; save it as DOCX or text"},
    {"file_excel", "is an Excel workbook, which Murmur does not read; save each sheet as CSV"},
    {"file_powerpoint", "is a PowerPoint presentation, which Murmur does not read; export it as a "
                        "PDF"},
    {"file_open_document", "is an OpenDocument file, which Murmur does not read; save it as DOCX, "
                           "PDF or CSV"},
    {"file_ebook", "is an e-book, which Murmur does not read; convert it to text or PDF"},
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
    {"format_word", "Word document"},
    {"format_word_or_zip", "Word document or ZIP archive"},
    {"file_needs_fonts", "needs tables of Asian fonts; on the node's device: sudo apt install "
                         "poppler-data"},
    {"pdftotext_missing", "is a PDF, but the node's device lacks the program pdftotext; install "
                          "it there: sudo apt install poppler-utils"},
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
    {"files_too_long", "with {file} the files have about {tokens} tokens, but one request can "
                       "have {tokens_max}; ask about fewer files"},
    {"too_many_files", "too many files wait to be read; try again"},
    {"document_not_found", "this node has no document {id}: it keeps documents only in memory, "
                           "and the oldest make room for new ones; upload the file with POST "
                           "/murmur/documents, or send its bytes"},

    // Records of a user's file for a batch
    {"sheet_workbook", "the file is a workbook or an archive, and not text; save the sheet as CSV"
                       " UTF-8"},
    {"sheet_document", "the file is a document without records; save it as plain text, or give "
                       "its folder to murmur batch"},
    {"sheet_compressed", "the file is compressed; unpack it first"},
    {"sheet_rich_text", "the file is in Rich Text Format; save it as plain text"},
    {"sheet_not_text", "this is not text in UTF-8, UTF-16 or Windows-1252; save the file as UTF-8"},
    {"sheet_no_records", "the file has no records; check that it is the right one, and that a "
                         "table has a row of names above its rows"},
    {"sheet_one_json", "the file is one JSON value, but each line must be an object; convert a "
                       "list with jq -c '.[]'"},
    {"sheet_no_header", "the table does not begin with a row that names its columns; add one"},
    {"sheet_no_column", "the table has no column \"{column}\"; its first row must name the "
                        "columns, and has: {columns}"},
    {"sheet_column_twice", "two columns are called \"{column}\"; rename one"},
    {"sheet_many_cells", "the row has {cells} cells, but there are {columns} columns; put a text "
                         "that contains the separator in quotes"},
    {"sheet_open_quote", "a cell begins with a quote that is never closed; close it, and double "
                         "the quotes within a cell"},
    {"sheet_not_object", "the line is not a valid JSON object; write one whole object on each "
                         "line"},
    {"sheet_no_field", "the field \"{field}\" is missing; add it, or name another one"},
    {"sheet_empty_field", "\"{field}\" is empty, so there is nothing to ask about"},
    {"sheet_too_long", "the record has more than {megabytes} MB; split it"},

    // Batches that run
    {"batch_compares", "its answers are being compared with those of {model}"},
    {"batch_needs_rare", "it agrees with {model} so far; lines with a less common answer have to "
                         "show that too"},
    {"batch_differs", "it agreed with {model} on only {agreed} of {compared} lines"},
    {"batch_differs_on_rare", "it differs too often from {model} on lines with a less common "
                              "answer"},
    {"batch_free_text", "the answers are free text, which cannot be compared with that of "
                        "{model}; allow any model to use it"},
    {"batch_only_best", "only the best model, {model}, may answer these lines"},
    {"batch_own_model", "these lines ask for the model of the device that has the batch"},
    {"batch_member_fails", "it fails one line after another, and is tried again now and then: "
                           "{cause}"},
    {"batch_cannot_store", "the batch is paused until its results can be stored: {cause}"},
    {"batch_cannot_read", "the batch waits until its lines can be read: {cause}"},
    {"batch_gives_way", "the batch waits while its devices have other work"},
    {"batch_all_fail", "the batch waits because {node} fails one line after another: {cause}"},
    {"batch_own_away", "the batch waits for this device's engine, which is not running"},
    {"batch_best_away", "the batch waits for its best model, {model}, because {node} is away. To "
                        "use other models, cancel it and start another one"},
    {"batch_best_replaced", "the batch waits for its best model, {model}, because {node} now runs "
                            "{other}. Go back to the first, or cancel the batch and start another "
                            "one"},
    {"batch_no_member", "the batch waits because no device has a model running"},
    {"batch_model_barred", "this line of the batch may not be answered by the model of {node}"},

    // Uploads to /v1/files, and the requests of a batch
    {"upload_needs_form",
     "the body must be a form (multipart/form-data): curl -F purpose=batch -F file=@FILE"},
    {"upload_malformed",
     "the form is incomplete, or does not fit the boundary in its Content-Type; let your HTTP "
     "library set that header"},
    {"upload_needs_file", "the form must have exactly one part with the name file"},
    {"upload_empty", "the file is empty; choose one with at least one line"},
    {"upload_too_large", "the file is over the limit of {mib} MiB; split it"},
    {"upload_broken_off", "the upload was broken off; send the file again"},
    {"upload_purpose_wrong",
     "purpose must be batch for a file of requests, or user_data for any other file"},
    {"upload_expiry_wrong",
     "expires_after[anchor] must be created_at, and expires_after[seconds] a whole number from "
     "{least} to {most}"},
    {"stored_file_unknown",
     "this node has no such file: it has expired, was deleted, or belongs to another key; upload"
     " it again"},
    {"batch_unknown",
     "this node has no such batch: it has expired, was deleted, or belongs to another key or "
     "node"},
    {"batch_purpose_wrong",
     "this file has the purpose {purpose}; upload requests with the purpose batch, or say in "
     "murmur.task what to do with the file"},
    {"batch_no_results",
     "this batch has no results, because its file could not be used; its errors say why"},
    {"batch_file_empty", "the file has no requests; write one on each line"},
    {"batch_file_utf16", "the file is in UTF-16; save it as UTF-8"},
    {"batch_file_too_long",
     "the file has more than {count} requests; split it into several batches"},
    {"batch_line_too_long", "the line is over the limit of {mib} MiB; shorten it"},
    {"batch_line_not_utf8", "the line is not valid UTF-8; save the file as UTF-8"},
    {"batch_line_not_json", "the line {cause}; write each request as one JSON object on one line"},
    {"batch_id_needed", "custom_id: must be text of 1 to {bytes} bytes"},
    {"batch_id_repeated", "custom_id: line {line} has the same one; give each request its own"},
    {"batch_method_wrong", "method: must be POST"},
    {"batch_url_wrong", "url: must be {endpoint}, the endpoint of this batch"},
    {"batch_body_needed", "body: must be the request, as a JSON object"},
    {"batch_request_expired",
     "the batch's completion window ended before this request did; send it in a new batch"},
    {"batch_request_cancelled", "the batch was cancelled before this request ended"},

    // Pulling and loading models
    {"still_pulling", "{model} is still being pulled"},
    {"pulled_elsewhere", "another murmur process is pulling or removing {model}; wait until it "
                         "has finished"},
    {"host_not_found", "cannot be found; is there a network?"},
    {"transfer_broke_off", "broke off"},
    {"transfer_ended_early", "ended too early"},
    {"proxy_refuses", "the proxy refuses the connection ({status})"},
    {"hub_not_found", "{url}: not found (404)"},
    {"hub_too_many_requests", "{url}: too many requests (429)"},
    {"hub_blocked", "{url}: refused (403), perhaps by a proxy or firewall of this network"},
    {"hub_gated", "{url}: is only for users who have accepted its terms ({status}); accept its "
                  "terms on its page there, and set HF_TOKEN to a token that has access"},
    {"hub_private", "{url}: is private, gated, or does not exist ({status}); set HF_TOKEN to a "
                    "token that has access"},
    {"hub_refused", "{url}: the server refused the request ({status})"},
    {"hub_asks_to_wait", "{cause}; the server asks to wait {seconds} s"},
    {"hub_wants_token", "{cause}; set HF_TOKEN for a higher limit"},
    {"pull_given_up", "{cause} (tried {times} times); try again later"},
    {"pull_damaged", "{file} is damaged: its SHA-256 is {hash} and should be {expected}; the file "
                     "was deleted, pull it again"},
    {"no_space", "not enough free space: {needed} are needed, but {folder} has only {free}; free "
                 "some space, or choose another folder with --data"},
    {"disk_full", "{cause}; free some space and pull it again: it resumes where it stopped"},
    {"model_not_here", "the model {model} is not on this device; pull it first"},
    {"model_is_reranker", "{model} is a reranker: it orders the passages of documents, and cannot "
                          "chat; choose a language model (murmur pull lists some)"},
    {"model_damaged", "is a damaged GGUF file ({detail}); download it again"},
    {"model_truncated", "is truncated: it has {bytes} bytes and needs {needed}; download it again"},
    {"model_head_truncated", "is truncated: it has {bytes} bytes and needs more; download it "
                             "again"},
    {"model_not_gguf", "is not a GGUF model; choose a .gguf file, or convert the model to GGUF"},
    {"model_loading", "a model is being loaded"},
    {"no_own_model", "this node does not run a model itself, so it cannot load another one"},

    // Joining and removing devices
    {"no_network", "this device is in no network"},
    {"not_in_cluster", "this node is not in a cluster and asks only its --peer nodes; to join a "
                       "cluster, start it with murmur up or murmur join"},
    {"cluster_not_entered", "this node is still loading its model and joins its cluster after "
                            "that; try again later"},
    {"cluster_open", "this cluster has no key, so every device can join it"},
    {"digits_unknown", "no device with these digits is waiting; compare them with those that "
                       "murmur join shows there"},
    {"digits_twice", "two devices show these digits, which may be an attack; end murmur join on "
                     "the new device and start it again"},
    {"removal_under_way", "another member is being removed"},
    {"removal_of_self", "this is the device itself: murmur leave takes it out"},
    {"no_such_member", "the cluster has no member {node}; murmur peers lists the names"},
    {"member_not_murmur", "{node} is not a Murmur node, so it cannot get the new key secretly; "
                          "stop it first"},
    {"key_not_delivered", "nothing was changed, because a member cannot get the new key: {cause}; "
                          "switch that device off or mend it, then try again"},

    // Names of devices, and the link for phones
    {"name_too_long", "the name is too long: it may have {bytes} bytes of UTF-8, of which a "
                      "Chinese character takes 3"},
    {"name_not_printable", "the name has a character that is invisible, is not UTF-8, or controls "
                           "lines or the direction of text; type the name again without it"},
    {"name_taken", "the member {node} has this name already; choose another one"},
    {"member_ambiguous", "several members are called {name}; name one of {members}"},
    {"rename_member_away", "{node} cannot be reached; rename it when it is back"},
    {"rename_member_too_old", "{node} runs a version of Murmur that cannot be renamed; upgrade it"},
    {"rename_member_unsigned", "{node} is not a Murmur node with a signed record"},
    {"rename_unconfirmed", "{node} did not confirm its new name: {cause}"},
    {"phone_link_stays", "the link is closed, but would work again after a restart: cannot remove "
                         "{path}: {cause}"},

    // The store of files and batches
    {"store_disk_full", "the disk of {folder} is full; free some space, or delete stored files and "
                        "batches"},
    {"store_full", "the stored files and batches take more than {mebibytes} MiB; delete some, or "
                   "start the node with a higher --store-mb"},
    {"store_read_only", "cannot write in {folder}; make it writable, or choose another folder with "
                        "--data"},
    {"store_damaged", "the database in {folder} is damaged ({detail}); stop the node, restore the "
                      "folder from a backup or move it away, and start the node again"},
    {"store_too_new", "a newer version of Murmur has written {folder}; upgrade, or choose another "
                      "folder with --data"},
    {"store_disk_failed", "cannot use {folder}: {cause}; check the disk, or choose another folder "
                          "with --data"},
    {"store_in_use", "another node uses {folder}; stop it, or choose another folder with --data"},
    {"store_no_folder", "there is no folder for files and batches, because HOME is not set; name "
                        "one with --data"},
    {"stored_file_damaged", "the content of the file {id} is missing or was changed on the disk; "
                            "delete it and upload it again"},
    {"task_too_many_records", "the file has more than {count} records; divide it into several"},
    {"task_too_large", "with the prompt, the file's requests take more than {mebibytes} MiB; "
                       "shorten the prompt, or divide the file into several"},

    // Background responses, and repeated requests
    {"response_unknown", "no such response: a node keeps only those with background: true, until "
                         "they expire or are deleted, and only for the API key that made them"},
    {"response_routes", "a response takes GET, DELETE, and POST to its /cancel"},
    {"response_deleted", "the response was deleted"},
    {"response_paused", "the node is stopping, and finishes this response after its next start; "
                        "resume the stream then"},
    {"response_restarted", "the answer was interrupted, and written again in other words; discard "
                           "what you have read, and retrieve the whole response, or stream the "
                           "new text with starting_after={number}"},
    {"response_interrupted", "the node stopped {count} times during this response; see its log"},
    {"response_waited", "the response could not start for an hour: {cause}"},
    {"response_too_long", "the response's events exceed {mebibytes} MiB; set max_output_tokens"},
    {"responses_too_many", "{count} background responses are unfinished; wait, or cancel some"},
    {"idempotency_key_reused", "this Idempotency-Key came with another request; use a new key for "
                               "each request"},

    // Troubles of the cluster
    {"identity_copied", "two devices have the identity of {node}, at {first} and at {second}: one "
                        "is a copy of the other's disk. On the copy, stop the node, delete "
                        "identity.pem in its data folder and start it again"},
    {"own_name_taken", "another node is called {node} too, at {address}: start one of them with "
                       "another --name"},
    {"name_twice", "two nodes are called {node}, at {first} and at {second}: the second one is "
                   "ignored"},
    {"name_refused", "a device at {address} is refused, because its name {node} belongs to another "
                     "key. If it was set up anew, run murmur leave and then murmur join without a "
                     "token on it, and admit it; or free the name with murmur remove"},
    {"own_name_refused", "{refuser} refuses this device, because the name {node} belongs to another "
                         "key there. To take the name over, run murmur leave and then murmur join "
                         "without a token here, and admit this device; or choose another --name"},
    {"audience_unknown", "--share-with names {node}, but no member with that id is known, so it "
                         "gets no prompts; murmur peers lists the ids"},
    {"audience_key_changed", "{node} of --share-with is now another device than before, so it gets "
                             "no prompts; to allow it, start this node once without that name in "
                             "--share-with"},
    {"own_work_only", "its owner keeps it from taking the work of others"},
    {"udp_blocked", "UDP does not get through to {node} at {address}, only TCP does: cluster "
                    "updates are delayed. Allow UDP port {port} in the firewall or router between "
                    "the two nodes"},
    {"key_changed", "the device at {address} has another key now. Either it is in a new cluster, "
                    "or this device was removed or missed a change of the key. To be with it "
                    "again, type murmur leave and then murmur join here"},
    {"waits_for_network", "this device waits for its network address, and answers alone"},
    {"others_unreachable", "no other device of this cluster can be reached; they appear here when "
                           "they are back"},
    {"cluster_not_started", "this device belongs to a cluster; murmur up starts it there"},
});
// clang-format on

}  // namespace murmur
