// Templates for the codes of the node's sentences (src/base/wordings), in every language.
import * as answers from './node/answers.ts';
import * as batchApi from './node/batch_api.ts';
import * as cluster from './node/cluster.ts';
import * as documents from './node/documents.ts';
import * as records from './node/records.ts';
import * as responses from './node/responses.ts';
import * as split from './node/split.ts';
import * as storage from './node/storage.ts';

/** The node's own English serves for all other codes. These stay under an answer for good. */
const english = {
  others_disagreed: '{count} of {members} devices disagreed: {answers}.',
  vote_unsettled: 'The vote is not settled: only {agree} of {answers} answers agree. Check this one.',
  sums_computed: 'Code has computed {equations}.',
  number_corrected: 'The model wrote {number}, and code has corrected it: {equation}.',
  number_doubted: 'The answer has {number}, but read literally, {equation}.',
  number_was_wrong: 'The {number} in this answer is wrong: {equation}.',
  second_agrees: '{node} got the same answer.',
  second_result_differs: '{node} got {answer} instead.',
  second_unfinished: '{node} tried too and did not finish, so there is no second opinion.',
  writer_unsure: 'The model was unsure of {words}. Check that.',
  member_said: '{node} said “{answer}”',
  better_member_away: '{node} knows more, but was away, so {writer} answered.',
  better_member_failed: '{node} knows more, but gave no answer, so {writer} answered.',
  // The node's English for these has names of the API, or flags.
  could_arrange:
    'These devices could answer better or sooner, with {model}. See “Arrange the devices” below.',
  outcome_too_long: 'had too little room',
  outcome_peer_failed: 'failed',
  outcome_engine_failed: 'had a failure of its model',
  peer_refused: '{cause}',
  in_api_words: '{cause}',
  context_exceeded: 'the conversation has {tokens} tokens, but the model’s context holds {context}',
  no_such_model: 'no device has that model now; choose another one: {models}',
  not_this_machine: 'this works only on the node’s own machine',
  key_required: 'this node requires a key',
  document_not_found: 'the node no longer has this document; attach it again',
};

const chinese = (name: 'hant' | 'hans') => ({
  templates: {
    ...answers[name],
    ...documents[name],
    ...cluster[name],
    ...records[name],
    ...storage[name],
    ...batchApi[name],
    ...responses[name],
    ...split[name],
  },
  comma: '、',
  semicolon: '；',
});

export const wordings = {
  en: { templates: english, comma: ', ', semicolon: '; ', isEnglish: true },
  'zh-Hant': chinese('hant'),
  'zh-Hans': chinese('hans'),
};
