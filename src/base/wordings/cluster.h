#pragma once

#include <array>

#include "base/wordings/wording.h"

// Sentences about devices and their models.
namespace murmur {

// clang-format off
inline constexpr auto kClusterWordings = std::to_array<Wording>({
    // What a device adds to its cluster, and what would add more
    {"adds_untested", "Its model is not tested yet: it has answered {answers} of its first "
                      "{questions} questions."},
    {"adds_unexamined", "Its model is not tested, so Murmur goes by its size."},
    {"adds_no_model", "It passes questions on to the others."},
    {"adds_most", "It writes most answers."},
    {"adds_kinds", "It answers {kinds}."},
    {"adds_equal", "It takes about {percent}% of a batch, reads documents, and votes."},
    {"adds_equal_unmeasured", "It shares batches, reads documents, and votes."},
    {"adds_votes", "It votes, and steps in when {node} is away."},
    {"adds_guesses",
     "{role} It guesses ahead for {node}, so that answers come faster."},
    {"adds_recurrent",
     "{role} Its model checks at most three guesses a step, and none while it is split."},
    {"adds_experts", "{role} Its model has experts, so guesses gain little."},
    {"adds_standby", "It steps in when {node} is away."},
    {"could_copy_unmeasured", "With the model of {node}, which fits, it would share batches, "
                              "vote, and help to read long texts."},
    {"could_arrange",
     "These devices could answer better or sooner, with {model}. See murmur arrange, or "
     "Arrange on the page."},
    {"arrange_needs_cluster",
     "this node is in no cluster yet; murmur up or murmur join starts one that is"},
    {"arrange_measuring",
     "the devices are still being measured; try again in a moment"},
    {"arrange_impossible",
     "{model} is not in the catalogue, or does not fit these devices; murmur arrange shows "
     "what does"},
    {"arrange_stopped",
     "its owner has stopped the download"},
    {"model_failed_trial", "{model} does not work here, and is not used: asked “{question}”, it "
                           "wrote “{answer}”"},
    {"trial_next", "murmur arrange now recommends {model}"},
    {"arrange_removed", "its owner has removed the file"},
    {"arrange_unlisted", "this device's catalogue does not have that model"},
    {"arrange_held", "it downloads nothing until the owner of {node} has typed the command"},
    {"arrange_given_up", "{cause}; after {tries} tries, it waits for murmur arrange"},
    {"better_language", "{model} is better, but its maker does not name your language."},
    {"better_lender", "{model} is better, but a device would have to lend its memory."},
    {"better_memory", "{model} is better, but would take over half of the memory of {node}."},
    {"better_download", "{model} is better, but its {size} are too much to download unasked. "
                        "murmur arrange offers it."},
    {"better_writing", "{model} is better, but would write only {words} words a second."},
    {"better_reading", "{model} is better, but would take {seconds} s to read a page."},
    {"better_room", "{model} is better, but no device that can get it has {memory} of memory and "
                    "{disk} of disk for it."},
    {"better_unknown", "{model} may be better: it cannot be compared, since {node} does not tell "
                       "its size."},
    {"could_upgrade", "Its engine is older than that of {node}, so the two cannot read together "
                      "or lend each other memory. Install the same version of Murmur on both."},

    // Pulling and loading models
    {"copy_no_member", "{node} is not reachable from a running node of this data folder"},
    {"copy_not_shared", "{node} does not hand out {model}; there, the file must be in the models "
                        "folder and not linked, gated, private or withheld, and Murmur must work "
                        "for others; murmur pull gets a model from its source"},
    {"copy_broke_off", "{node} did not send all of {model}; try again, and it continues"},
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
    {"no_network", "this device is not on a network"},
    {"not_in_cluster", "this node is not in a cluster and asks only its --peer nodes; to join a "
                       "cluster, start it with murmur up or murmur join"},
    {"cluster_not_entered", "this node is still loading its model and joins its cluster after "
                            "that; try again later"},
    {"cluster_open", "this cluster has no key, so every device can join it"},
    {"digits_unknown", "no device with these digits is waiting; compare them with those that "
                       "murmur join shows there"},
    {"digits_twice", "two devices show these digits, which may be an attack; end murmur join on "
                     "the new device and start it again"},
    {"name_is_taken", "the name {name} belongs to another device, which loses it if you admit "
                      "this one; admit it once more if it replaces that device, and otherwise "
                      "join with another --name"},
    {"removal_under_way", "another member is being removed"},
    {"removal_of_self", "this is the device itself: murmur leave takes it out"},
    {"no_such_member", "the cluster has no member {node}; murmur peers lists the names"},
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
    {"rename_unconfirmed", "{node} did not confirm its new name: {cause}"},
    {"phone_link_stays", "the link is closed, but would work again after a restart: cannot remove "
                         "{path}: {cause}"},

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
    {"own_name_refused",
     "{refuser} refuses this device, because the name {node} belongs to another key there. To take "
     "the name over, run murmur leave and then murmur join without a token here, and admit this "
     "device; or choose another --name"},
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
                    "or this device was removed or missed a change of the key. To rejoin it, "
                    "type murmur leave and then murmur join here"},
    {"waits_for_network", "this device waits for its network address, and answers alone"},
    {"others_unreachable", "no other device of this cluster can be reached; they appear here when "
                           "they are back"},
    {"tcp_blocked", "{node} is there, but takes no connections, so it cannot help. Allow TCP "
                    "port {port} in its firewall"},
    {"seed_unreachable", "no member answers at {seed}. A device listens in one network only: to "
                         "reach it through a VPN, start it with --gossip {address}"},
    {"guest_too_big", "{model} needs {needed} MB, and {node} has room for {room} MB; close other "
                      "programs, raise --memory, or make it a device's own model, which can be "
                      "split"},
    {"model_away", "no device offers {model} now; switch on the one that has it, or choose "
                   "another model"},
    {"embedders_differ", "the devices have different files called {model}, whose vectors must "
                         "not be mixed; remove or rename one of them"},
    {"model_set_aside", "the model has made room for another one, and returns with the next "
                        "question"},
    {"models_unknown_yet", "the node has just started, and does not know all models yet; try "
                           "again in a few seconds"},
    {"model_cannot_chat", "{model} embeds or ranks texts, and cannot write any; choose a "
                          "language model"},
    {"private_but_split", "this question is private, but {model} is split over other devices, "
                          "which could read it: {lenders}; ask with --plan auto or by the model's "
                          "name if they may, or use a model that fits on this device"},
    {"private_but_outside", "this question is private, but {model} runs on a server outside the "
                            "home; ask with --plan auto or by the model's name if that server may "
                            "read it, or use a model on this device"},
    {"lender_not_shared_with", "its model is split over {lenders}, which --share-with excludes"},
    {"outside_needs_consent", "its engine is a server outside the home, which needs the asking "
                              "device's --allow-outside"},
    {"other_protocol", "the two devices run different versions of Murmur; upgrade the older one, "
                       "which needs no new pairing"},
    {"files_stay_here", "these files must stay on this device, which does not have {model}; "
                        "choose one of its own models"},
    {"cannot_pull", "{reason}; it can download the models that murmur pull lists, and "
                    "hf.co/OWNER/NAME[:QUANT]"},
    {"cluster_not_started", "this device belongs to a cluster; murmur up starts it there"},
});
// clang-format on

}  // namespace murmur
