import { effect } from '@preact/signals';
import { render } from 'preact';
import { App } from './app.tsx';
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
render(<App />, document.getElementById('app')!);
void load().then(followDeletions);
void follow();
void followSetup();
