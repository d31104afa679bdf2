import { effect } from '@preact/signals';
import { render } from 'preact';
import { followAnswers } from './answering.ts';
import { App } from './app.tsx';
import { keepUnsentFiles } from './ask/unsent_files.ts';
import { load } from './chats.ts';
import { follow } from './devices/cluster.ts';
import { followSetup } from './devices/setup.tsx';
import { followDeletions } from './erasing.ts';
import { language } from './language.ts';
import { takeKeyFromAddress } from './node.ts';
import './style.css';
import './ask/style.css';
import './ask/composer.css';
import './devices/style.css';
import './models/style.css';
import './documents/style.css';
import './batches/style.css';

effect(() => {
  document.documentElement.lang = language.value;
});
takeKeyFromAddress();
const loaded = load();
// A question must not be asked before its chat is there, but a store may never answer.
void Promise.race([loaded, new Promise((resolve) => setTimeout(resolve, 3000))]).then(() =>
  render(<App />, document.getElementById('app')!),
);
void loaded.then(followAnswers).then(keepUnsentFiles).then(followDeletions);
void follow();
void followSetup();
