// Small PDFs for tests.

const [width, height] = [600, 100]; // in points; pictures have two pixels for each

/** Makes a PDF. Each page is lines of text, a JPEG that fills it, or `{ drawing }`. */
export function pdfOf(pages, rotate = 0, face = 'Helvetica') {
  const stream = (keys, data) => `<<${keys}/Length ${data.length}>>\nstream\n${data}\nendstream`;
  // Each machine has its own stand-in for Courier, so tests of recognition name a real font.
  const widths = /Mono/.test(face) ? `/FirstChar 0/LastChar 255/Widths[${'600 '.repeat(256)}]` : '';
  const font = `<</Type/Font/Subtype/Type1/BaseFont/${face}/Encoding/WinAnsiEncoding${widths}>>`;
  const objects = ['<</Type/Catalog/Pages 2 0 R>>', 'the list of pages'];
  const add = (object) => `${objects.push(object)} 0 R`;
  const kids = pages.map((page) => {
    const size = `/Width ${2 * width}/Height ${2 * height}/BitsPerComponent 8`;
    const image = `/Subtype/Image${size}/ColorSpace/DeviceRGB/Filter/DCTDecode`;
    const text = () => page.drawing ?? `BT/F 12 Tf 18 TL 30 90 Td(${page.join(")'(")})' ET`;
    const [resource, drawing] = !Buffer.isBuffer(page)
      ? [`/Font<</F ${add(font)}>>`, text()]
      : [
          `/XObject<</I ${add(stream(image, page.toString('latin1')))}>>`,
          `${width} 0 0 ${height} 0 0 cm/I Do`,
        ];
    const content = `/Resources<<${resource}>>/Contents ${add(stream('', drawing))}`;
    return add(`<</Type/Page/Parent 2 0 R/Rotate ${rotate}${content}>>`);
  });
  const box = `/MediaBox[0 0 ${width} ${height}]`;
  objects[1] = `<</Type/Pages${box}/Count ${kids.length}/Kids[${kids.join(' ')}]>>`;
  let pdf = '%PDF-1.4\n';
  let table = `xref\n0 ${objects.length + 1}\n0000000000 65535 f \n`;
  for (const [i, object] of objects.entries()) {
    table += `${String(pdf.length).padStart(10, '0')} 00000 n \n`;
    pdf += `${i + 1} 0 obj\n${object}\nendobj\n`;
  }
  const trailer = `trailer\n<</Size ${objects.length + 1}/Root 1 0 R>>\nstartxref\n${pdf.length}`;
  return Buffer.from(`${pdf}${table}${trailer}\n%%EOF\n`, 'latin1');
}
