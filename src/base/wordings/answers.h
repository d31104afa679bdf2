#pragma once

#include <array>

#include "base/wordings/wording.h"

// Sentences about answers, and why a request has none.
namespace murmur {

// clang-format off
inline constexpr auto kAnswerWordings = std::to_array<Wording>({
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
    {"sums_computed", "code has computed {equations}"},
    {"number_corrected", "the model wrote {number}, and code has corrected it: {equation}"},
    {"number_doubted", "the answer has {number}, but read literally, {equation}"},
    {"number_was_wrong", "the {number} in this answer is wrong: {equation}"},
    {"guessed_by",
     "{node} saved time by guessing {guessed} of {tokens} tokens; the writer checked each"},
    {"read_with", "{nodes} helped to read the text"},
    {"second_agrees", "{node} got the same answer"},
    {"second_differs", "{node} answered differently: {answer}"},
    {"second_result_differs", "{node} got {answer} instead"},
    {"second_unfinished", "{node} tried too and did not finish, so there is no second opinion"},
    {"writer_unsure", "the model was unsure of {words}; check that"},
    {"member_said", "{node} said {answer}"},
    {"plan_unstable",
     "with M = {layers} and k = {peers}, this node gets {percent}% of the work that it can "
     "do, so its queue grows; ask for fewer, or use auto"},
    {"vote_unsettled", "the vote is not settled: only {agree} of {answers} answers agree, so check "
                       "this one"},
    {"better_member_away", "{node} knows more, but is away, so {writer} answered"},
    {"better_member_failed", "{node} knows more, but gave no answer, so {writer} answered"},

    // Reasons for the path of an answer
    {"answers_agree", "{agree} of {answers} answers agree"},
    {"vote_sure", "sure: {agree} of {answers} reasonings reach this result"},
    {"untested_choice", "{node} is the likeliest choice; the models are not tested yet for {kind} "
                        "in this language"},
    {"equal_choice", "{node} has the same model as the others, and is as good for {kind}"},
    {"none_proved_better", "no other model has proved better than that of {node} for {kind}"},
    {"thinking_pays", "{node} thought first, because that helps its model with {kind}"},
    {"alone_under_load", "{node} answered alone, because the others have work"},
    {"spread_under_load", "{node} is about as good as {better}, and has less work"},
    {"soonest_for_chat", "{node} can go on with this chat soonest"},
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
    {"sees_pictures", "{node} has a model that sees pictures"},
    {"nobody_sees", "no device whose model sees pictures could answer"},
    {"pictures_unfit", "send at most {count} pictures at once, as JPEG, PNG, GIF, WebP or HEIC, "
                       "with at most {megabytes} MB together"},
    {"files_unseen", "earlier files that the model did not get: {count}; attach one again to ask "
                     "about it"},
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
    {"wave_supports", "wave {wave} of {waves} of passages supports the answer"},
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
    {"not_owner", "this node belongs to another account, and only that account and root can "
                  "manage it"},
    {"not_in_group", "only root and the group murmur can manage this node; to add your account, "
                     "run: sudo usermod -aG murmur {account}"},
    {"account_hidden", "the system does not tell which account sent this request; manage the node "
                       "from where it runs, not from outside its container"},
    {"library_needs_key", "a library needs an API key here, because anybody could guess its name; "
                          "use the link for phones, or start the node with --api-key-file"},
    {"no_such_model", "this node has no such model; it has: {models} (with --unknown-model murmur "
                      "it answers for any name)"},
    {"operation_slow", "this takes longer than usual, and may still complete"},
    {"run_not_found", "this node does not remember that answer; it keeps only its latest ones, "
                      "until it stops"},
    {"answer_not_found", "this node no longer has the rest of the answer; it holds an answer for "
                         "an hour, and only until it stops"},

    // The engine
    {"no_equal_writer", "the answer breaks off, because {node} has failed and the other devices' "
                        "models are much weaker; ask again"},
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
});
// clang-format on

}  // namespace murmur
