// Pictures and scanned PDFs are read with the real Tesseract, by the members that may see them.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { askAbout, assertCites, deskAndPi, reader, shed } from '../support/document_nodes.mjs';
import { eventually, scratch } from '../support/murmur.mjs';
import { pdfOf } from '../support/pdf.mjs';

const pictureOf = (lines, format = '-jpeg', rotate = 0) =>
  execFileSync('pdftoppm', [format, '-r', '144', '-'], { input: pdfOf([lines], rotate) });
const pathOf = (program) => execFileSync('sh', ['-c', `command -v ${program}`]).toString().trim();

/**
 * Makes a PATH with Poppler. Given shell `commands`, it also has a tesseract that runs them before
 * the real one. wasUsed() tells whether that was started.
 */
function programs(t, commands) {
  const folder = scratch(t);
  for (const name of ['pdftotext', 'pdftoppm', 'pdfimages', 'pdfinfo']) {
    symlinkSync(pathOf(name), join(folder, name));
  }
  const mark = join(folder, 'used');
  const wrapper = `#!/bin/sh\n: >'${mark}'\n${commands}\nexec ${pathOf('tesseract')} "$@"\n`;
  if (commands !== undefined) writeFileSync(join(folder, 'tesseract'), wrapper, { mode: 0o755 });
  return { env: [`PATH=${folder}`], wasUsed: () => existsSync(mark) };
}

const rent = 'The rent is due on the first day of each month.';
const roses = 'The tenant waters the roses in the garden behind the house.';
const lines = [roses, shed, rent];
const png = { 'note.png': pictureOf(lines, '-png') };
const noTesseract = { message: /note\.png is a picture or a scan.* murmur doctor says there$/ };

test('a node reads the text of HEIC, WebP and GIF files', async (t) => {
  const desk = await reader(t, 'desk', { facts: [shed] });
  for (const name of ['note.heic', 'note.webp', 'note.gif']) {
    const bytes = readFileSync(new URL(`../../data/pictures/${name}`, import.meta.url));
    assert.match(JSON.stringify(await askAbout(desk, { [name]: bytes })), /shed is 7391/, name);
  }
});

test('a node reads pictures and scans, and says that it recognised them', async (t) => {
  const desk = await reader(t, 'desk', { facts: [shed, rent] });
  for (const [name, bytes, page, count] of [
    ['note.png', png['note.png'], undefined, 1],
    ['scan.pdf', pdfOf([pictureOf([roses]), pictureOf(lines)]), 2, 2],
    ['mixed.pdf', pdfOf([[roses, rent], pictureOf([shed])]), 2, 1],
    ['upside down.pdf', pdfOf([pictureOf(lines, '-jpeg', 180)]), 1, 1],
  ]) {
    await t.test(name, async () => {
      const answer = await askAbout(desk, { [name]: bytes });
      assertCites(answer, shed, { file: name, ...(page && { page }) });
      assert.match(answer.notes, new RegExp(`recognised from pictures.*: desk ${count}$`, 'm'));
    });
  }

  await t.test('a mixed PDF keeps its pages of text', async () => {
    const files = { 'mixed.pdf': pdfOf([[rent], pictureOf([roses])]) };
    assertCites(await askAbout(desk, files, { text: 'When is the rent due?' }), rent, { page: 1 });
  });

  await t.test('a photo without text is left out, or refused if it is alone', async () => {
    const photo = { 'photo.jpg': pictureOf([]) };
    const answer = await askAbout(desk, { ...photo, 'notes.txt': shed });
    assertCites(answer, shed, { file: 'notes.txt' });
    assert.match(answer.notes, /left out: photo\.jpg has no text/);
    const refusal = { code: 'document_unreadable', message: /photo\.jpg has no text/ };
    await assert.rejects(askAbout(desk, photo), refusal);
  });
});

test('photos are read as people take them', async (t) => {
  const swedish = 'Du måste överklaga beslutet inom tre veckor från den dag då du fick det.';
  const prices = { Butter: '2.49', Lemons: '1.85', Honey: '6.70', Candles: '12.30', Rice: '3.15' };
  const rows = Object.entries(prices).map((it) => it.join(' | '));
  const desk = await reader(t, 'desk', { facts: [shed, swedish, rows.join('\n')] });
  const till = Object.entries(prices).map(([item, price]) => item.padEnd(14) + price.padStart(6));
  const receipt = (ground, rotate = 0) => {
    const drawing = `${ground} 0 g BT/F 10 Tf 13 TL 30 84 Td(${till.join(")'(")})' ET`;
    const input = pdfOf([{ drawing }], rotate, 'DejaVuSansMono');
    return execFileSync('pdftoppm', ['-jpeg', '-r', '220', '-'], { input });
  };
  // EXIF with one tag: Orientation 6, which viewers turn to the right.
  const exif = 'ffd8ffe100224578696600004d4d002a00000008000101120003000000010006000000000000';
  for (const [name, bytes] of Object.entries({
    sharp: receipt(''),
    'on blue paper': receipt('0.6 0.75 0.9 rg 15 5 160 90 re f'),
    'half in a shadow': receipt('0.35 g 95 0 505 100 re f'),
    tilted: receipt('0.997 0.07 -0.07 0.997 0 0 cm'),
    'stored sideways': Buffer.concat([Buffer.from(exif, 'hex'), receipt('', 270).subarray(2)]),
  })) {
    await t.test(`a receipt, ${name}`, async () => {
      const answer = await askAbout(desk, { 'till.jpg': bytes }, { text: 'What did honey cost?' });
      assert.equal(answer.text, rows.join('\n'));
    });
  }

  await t.test('in any installed language', async () => {
    const letter = { 'brev.jpg': pictureOf([swedish]) };
    assertCites(await askAbout(desk, letter, { text: 'När måste jag överklaga?' }), swedish);
  });

  await t.test('inside a mail', async () => {
    const part = (name, bytes) =>
      `--b\nContent-Type: application/octet-stream; name=${name}\n` +
      `Content-Transfer-Encoding: base64\n\n${bytes.toString('base64')}\n`;
    const parts = part('a.jpg', pictureOf([roses])) + part('b.pdf', pdfOf([pictureOf([shed])]));
    const mail = `Subject: Scans\nContent-Type: multipart/mixed; boundary=b\n\n${parts}--b--\n`;
    const answer = await askAbout(desk, { 'a.eml': mail });
    assertCites(answer, shed, { heading: 'Attachment b.pdf' });
    assert.match(answer.notes, /desk 2$/);
  });
});

test('without tesseract, the package is named', async (t) => {
  await assert.rejects(askAbout(await reader(t, 'desk', programs(t)), png), noTesseract);
});

test('a missing language is named, and is used as soon as it is there', async (t) => {
  const installed = execFileSync('tesseract', ['--list-langs']).toString().match(/"(.*)"/)[1];
  const folder = scratch(t);
  const install = (file) => symlinkSync(join(installed, file), join(folder, file));
  install('eng.traineddata');
  const fact = 'Die Gebühr für den Schlüssel ist 40 Euro.';
  const desk = await reader(t, 'desk', { facts: [fact], env: [`TESSDATA_PREFIX=${folder}`] });
  const opening = 'Das ist ein Brief von der Stadt, und die Miete ist im Mai fällig.';
  const letter = { 'brief.jpg': pictureOf([opening, fact]) };
  const again = () => askAbout(desk, letter, { text: 'Was kostet der Schlüssel?' });
  assert.match((await again()).notes, /apt install tesseract-ocr-deu/);
  install('deu.traineddata');
  const answer = await again();
  assertCites(answer, fact);
  assert.doesNotMatch(answer.notes, /apt install/);
});

test('the advised package has the name that Tesseract gives to the language', async (t) => {
  const installed = execFileSync('tesseract', ['--list-langs']).toString().match(/"(.*)"/)[1];
  const folder = scratch(t);
  symlinkSync(join(installed, 'eng.traineddata'), join(folder, 'eng.traineddata'));
  const desk = await reader(t, 'desk', { env: [`TESSDATA_PREFIX=${folder}`] });
  for (const [name, ...lines] of [
    [
      'fil',
      'Ang upa sa bahay ay dapat bayaran tuwing unang araw ng buwan.',
      'Hindi kasama sa upa ang bayad para sa tubig at kuryente.',
    ],
    [
      'srp-latn',
      'Predsednik saveta je rekao da zahtev treba da se podnese pre kraja meseca.',
      'Posle toga deca mogu da dobiju mesto, ali uvek uz dve nedelje vremena.',
    ],
  ]) {
    const { notes } = await askAbout(desk, { 'letter.jpg': pictureOf(lines) });
    assert.match(notes, new RegExp(`apt install tesseract-ocr-${name}`));
  }
});

test('a member recognises for a node without tesseract, but not for "local"', async (t) => {
  const ofPi = programs(t, '');
  const { desk } = await deskAndPi(t, programs(t), ofPi);
  await assert.rejects(askAbout(desk, png, { model: 'local' }), noTesseract);
  assert.equal(ofPi.wasUsed(), false);
  const answer = await askAbout(desk, png);
  assertCites(answer, shed);
  assert.match(answer.notes, /pages for each device: pi 1$/m);
  assert.equal(ofPi.wasUsed(), true);
});

for (const [deskFlags, piFlags] of [
  [['--share-with', 'none'], []],
  [[], ['--work-for', 'self']],
]) {
  test(`with ${[...deskFlags, ...piFlags].join(' ')}, no page leaves the device`, async (t) => {
    const ofPi = { ...programs(t, ''), flags: piFlags };
    const { desk } = await deskAndPi(t, { ...programs(t), flags: deskFlags }, ofPi);
    await assert.rejects(askAbout(desk, png), noTesseract);
    assert.equal(ofPi.wasUsed(), false);
  });
}

test('the page of a member that is killed is recognised by another', async (t) => {
  const stuck = programs(t, `exec ${pathOf('sleep')} 60`);
  // Desk's first page lasts until pi has one.
  const go = join(scratch(t), 'go');
  const held = programs(t, `until [ -e '${go}' ]; do ${pathOf('sleep')} 0.1; done`);
  const { desk, pi } = await deskAndPi(t, held, stuck);
  const scan = pdfOf([[roses], [shed], [rent]].map((page) => pictureOf(page)));
  const asking = askAbout(desk, { 'scan.pdf': scan });
  await eventually(stuck.wasUsed, 'pi has a page');
  pi.signal('SIGKILL');
  writeFileSync(go, '');
  const answer = await asking;
  assertCites(answer, shed, { page: 2 });
  assert.match(answer.notes, /pages for each device: desk 3$/m);
  assert.doesNotMatch(answer.notes, /not recognised/);
});
