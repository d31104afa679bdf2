// Small workbooks for tests.
import { gzipSync } from 'node:zlib';

/** Packs `{ path: text }`. A gzip stream has the deflated bytes and the checksum that ZIP needs. */
export function zipOf(files) {
  const u16 = (...numbers) => Buffer.from(new Uint16Array(numbers).buffer);
  const u32 = (...numbers) => Buffer.from(new Uint32Array(numbers).buffer);
  let [body, list] = [Buffer.alloc(0), Buffer.alloc(0)];
  for (const [path, text] of Object.entries(files)) {
    const [name, packed] = [Buffer.from(path), gzipSync(text)];
    const data = packed.subarray(10, -8);
    const sizes = [packed.subarray(-8, -4), u32(data.length), packed.subarray(-4)];
    const head = Buffer.concat([u16(20, 0, 8, 0, 33), ...sizes, u16(name.length, 0)]);
    const place = [u16(0, 0, 0), u32(0, body.length), name];
    list = Buffer.concat([list, u32(0x02014b50), u16(20), head, ...place]);
    body = Buffer.concat([body, u32(0x04034b50), head, name, data]);
  }
  const count = Object.keys(files).length;
  const end = [u32(0x06054b50), u16(0, 0, count, count), u32(list.length, body.length), u16(0)];
  return Buffer.concat([body, list, ...end]);
}

/** A cell is a text, or `{ value, format, formula }`. `hidden` has rows, counted from 0. */
export function xlsxOf(rows, { hidden = [], book = '' } = {}) {
  const formats = [...new Set(['General', ...rows.flat().map((it) => it.format ?? 'General')])];
  const cellOf = (it) =>
    typeof it === 'string'
      ? `<c t="inlineStr"><is><t>${it}</t></is></c>`
      : `<c s="${formats.indexOf(it.format ?? 'General')}">` +
        `${it.formula ? `<f>${it.formula}</f>` : ''}<v>${it.value}</v></c>`;
  const each = (list, xml) => list.map(xml).join('');
  const rowOf = (row, at) => `<row hidden="${hidden.includes(at)}">${each(row, cellOf)}</row>`;
  const codes = each(formats, (it, at) => `<numFmt numFmtId="${200 + at}" formatCode='${it}'/>`);
  const looks = each(formats, (_, at) => `<xf numFmtId="${200 + at}"/>`);
  const space = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
  const link = `<Relationship Id="a" Type="${space}/worksheet" Target="a.xml"/>`;
  const sheets = '<sheets><sheet name="Ledger" r:id="a"/></sheets>';
  return zipOf({
    'xl/workbook.xml': `<workbook xmlns:r="${space}">${sheets}${book}</workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${link}</Relationships>`,
    'xl/styles.xml': `<s><numFmts>${codes}</numFmts><cellXfs>${looks}</cellXfs></s>`,
    'xl/a.xml': `<worksheet><sheetData>${each(rows, rowOf)}</sheetData></worksheet>`,
  });
}
