#pragma once

#include <array>

#include "base/wordings/wording.h"

// Sentences about batches, and other work that is stored.
namespace murmur {

// clang-format off
inline constexpr auto kJobWordings = std::to_array<Wording>({
    // Records of a user's file for a batch
    {"sheet_workbook", "the file is a workbook or an archive, and not text; save the sheet as CSV"
                       " UTF-8"},
    {"sheet_document", "the file is a document without records; save it as plain text, or give "
                       "its folder to murmur batch"},
    {"sheet_compressed", "the file is compressed; unpack it first"},
    {"sheet_rich_text", "the file is in Rich Text Format; save it as plain text"},
    {"sheet_not_text", "this is not text in the encoding of the file; save the file as UTF-8"},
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
    {"upload_purpose_wrong", "purpose must be batch for a file of requests, or user_data or "
                             "assistants for any other file"},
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
    {"batch_erased", "the results of this batch were erased with its files"},
    {"remains_on_away", "Not reached: {devices}. A device that has read the text erases it when "
                        "it is back."},
    {"remains_in_servers", "Murmur cannot erase the cache of the server that runs the model of "
                           "{devices}. The text may stay there until that server restarts."},
    {"remains_in_answers", "Kept answers may quote it, for up to {hours} more hours: {count} of "
                           "background responses and requests with an Idempotency-Key."},
    {"remains_in_batch", "{batch} keeps a copy, until it has ended and all its files are "
                         "deleted, or until it is deleted itself."},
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
    {"stored_text_damaged", "a stored text was changed on the disk; delete its batch, response or "
                            "library, and send it again"},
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
});
// clang-format on

}  // namespace murmur
