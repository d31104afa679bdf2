// Two tabs do things at random, while the node dies and returns. SEED=N plays another sequence.
import assert from 'node:assert/strict';
import test from 'node:test';
import { open, reload, skip } from '../support/browser.mjs';
import { eventually, script } from '../support/murmur.mjs';
import {
  exported,
  hide,
  importFile,
  mortalNode,
  press,
  secondTab,
  storedTurns,
} from '../support/page_tabs.mjs';

const whole = Array.from({ length: 24 }, (_, index) => `w${index}`).join(' ');
const steps = 90;

/** Returns a function that picks an item of a list, by the generator of Park and Miller. */
function picker(seed) {
  let state = seed * 7919;
  return (list) => list[(state = (state * 48271) % 2147483647) % list.length];
}

/** Runs in the page. Clicks one of these buttons, and returns the question that it belongs to. */
function clickOne({ selector, text = '', number }) {
  const all = [...document.querySelectorAll(selector)].filter((it) => it.innerText.includes(text));
  const button = all[number % all.length];
  const question = button?.closest('.turn')?.querySelector('.bubble p').textContent;
  button?.click();
  return question;
}

/** Runs in the page. Asks, and returns whether the page has taken the question. */
async function askNow(question) {
  const area = document.querySelector('.line textarea');
  const drawn = () => new Promise((resolve) => setTimeout(resolve));
  area.value = question;
  area.dispatchEvent(new Event('input', { bubbles: true }));
  await drawn();
  area.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }));
  await drawn();
  return [...document.querySelectorAll('.bubble p')].some((it) => it.textContent === question);
}

/** Runs in the page. Returns the question and the text of each turn that has ended. */
const endedTurns = () =>
  [...document.querySelectorAll('.turn:has(.end) .document')].map((it) => ({
    question: it.closest('.turn').querySelector('.bubble p').textContent,
    text: it.textContent.trim(),
  }));

/** Plays the user, and notes what the browser must have in the end. */
class User {
  /** How many turns each question has. */
  expected = new Map();
  /** The answers that were seen to end. */
  seen = [];
  isAlive = true;
  count = 0;
  taken = 0;

  constructor(node, tabs, pick) {
    Object.assign(this, { node, tabs, pick });
  }

  click = (tab, selector, text) =>
    tab.evaluate(clickOne, { selector, text, number: this.pick([0, 1, 2, 3, 4, 5]) });

  async ask(tab) {
    const question = `Explain thing ${(this.count += 1)}.`;
    if (!(await tab.evaluate(askNow, question))) return;
    this.expected.set(question, 1);
    this.taken += 1;
  }

  askInBoth = () => Promise.all(this.tabs.map((tab) => this.ask(tab)));
  begin = (tab) => press(tab, 'New chat');
  open = (tab) => this.click(tab, '.chats .title');
  stop = (tab) => this.click(tab, '.working button', 'Stop');
  turnVersion = (tab) => this.click(tab, '.versions button');
  hide = (tab) => hide(tab, this.pick([true, false]));

  async retry(tab) {
    const question = await this.click(tab, '.end button', 'Try again');
    if (question) this.expected.set(question, this.expected.get(question) + 1);
  }

  async reload(tab) {
    await reload(tab);
    await tab.locator('.composer').waitFor();
  }

  /** Waits until every turn that was shown is stored once, and both tabs list its chat. */
  async settle() {
    const wanted = [...this.expected].flatMap(([question, count]) => Array(count).fill(question));
    let stored;
    const has = ({ question, text }) =>
      stored.some((it) => it.question === question && it.answer.text.startsWith(text));
    const agree = async () => {
      stored = await storedTurns(this.tabs[0]);
      const counts = await Promise.all(this.tabs.map((it) => it.locator('.chats .title').count()));
      const chats = new Set(stored.map((it) => it.chat)).size;
      const areAll = `${stored.map((it) => it.question).sort()}` === `${wanted.sort()}`;
      return areAll && this.seen.every(has) && counts.every((it) => it === chats);
    };
    await eventually(agree, `these turns are stored: ${wanted}`);
    for (const { answer, seconds, stopped, cause } of stored) {
      const isPart = stopped || cause || seconds === undefined;
      assert.equal(answer.text, isPart ? whole.slice(0, answer.text.length) : whole);
    }
    return stored;
  }

  async remove(tab) {
    const stored = await this.settle();
    if (stored.length === 0) return;
    const { chat } = this.pick(stored);
    const questions = stored.filter((it) => it.chat === chat).map((it) => it.question);
    await press(tab, `Delete: ${questions[0]}`);
    for (const question of questions) this.expected.delete(question);
    this.seen = this.seen.filter((it) => !questions.includes(it.question));
    await this.settle();
  }

  async exportOrImport(tab) {
    if ((await this.settle()).length > 0 && (!this.file || this.pick([true, false, false])))
      this.file = await exported(tab);
    if (!this.file) return;
    await importFile(this.pick(this.tabs), this.file);
    const turns = JSON.parse(this.file).chats.flatMap((it) => it.turns);
    for (const { question } of turns) {
      const count = turns.filter((it) => it.question === question).length;
      this.expected.set(question, Math.max(count, this.expected.get(question) ?? 0));
    }
  }

  async killOrRevive() {
    await (this.isAlive ? this.node.kill() : this.node.revive());
    this.isAlive = !this.isAlive;
  }

  async awaitText(tab) {
    const waits = tab.locator('.turn:has(.working):not(:has(.document))');
    if (this.isAlive) await eventually(async () => (await waits.count()) === 0, 'some text comes');
  }
}

const actions = [
  ...['ask', 'ask', 'ask', 'askInBoth', 'askInBoth', 'awaitText', 'awaitText', 'awaitText'],
  ...['begin', 'open', 'open', 'stop', 'stop', 'retry', 'retry', 'turnVersion', 'reload', 'reload'],
  ...['hide', 'remove', 'exportOrImport', 'killOrRevive'],
];

for (const seed of process.env.SEED ? [Number(process.env.SEED)] : [1, 2]) {
  test(`seed ${seed}: every turn that was shown is stored once`, { skip }, async (t) => {
    const rules = [{ answer: whole, tokens_per_s: 60 }];
    const node = await mortalNode(t, ['--script', script(t, 'small', rules)]);
    const page = await open(t, node);
    // A phone's page is no secure context.
    await page.context().addInitScript(() => {
      delete Navigator.prototype.locks;
      delete Crypto.prototype.randomUUID;
    });
    await page.reload();
    const tabs = [page, await secondTab(page)];
    const errors = [];
    for (const tab of tabs) {
      tab.on('dialog', (dialog) => dialog.accept());
      tab.on('pageerror', (error) => errors.push(error.message));
    }
    const pick = picker(seed);
    const user = new User(node, tabs, pick);
    for (let step = 0; step < steps; ++step) {
      const action = pick(actions);
      // Without the node, a reload gets no page.
      if (action === 'reload' && !user.isAlive) await user.killOrRevive();
      await user[action](pick(tabs));
      for (const tab of tabs) user.seen.push(...(await tab.evaluate(endedTurns)));
    }
    if (!user.isAlive) await user.killOrRevive();

    const haveEnded = async () => (await storedTurns(page)).every((it) => it.seconds !== undefined);
    await eventually(haveEnded, 'no turn waits for ever');
    await user.settle();
    assert.deepEqual(errors, []);
    assert.ok(user.taken >= 5, 'the page has taken questions');
    await eventually(async () => (await node.health()).queue.running === 0, 'the node is idle');
  });
}
