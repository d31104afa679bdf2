// The sources of an answer, and how much was read for it. All texts of a document are shown as
// text.
import { useEffect, useState } from 'preact/hooks';
import { words } from '../language.ts';
import type { ChatFile } from './files.ts';
import { bytesOf } from './kept.ts';
import type { Citation, Report } from './reading.ts';
import { account, inOwnLanguage, notesOf, placeOf, sourcesTitle } from './texts.ts';

/**
 * The addresses of PDFs, by id. They stay valid, because a tab that shows one may load it again.
 */
const addresses = new Map<string, string>();

/** Returns an address of the file's bytes, or undefined if they are gone or are not a PDF. */
async function pdfAddress(id: string): Promise<string | undefined> {
  const bytes = await bytesOf(id);
  if (!bytes || !(await bytes.slice(0, 1024).text()).includes('%PDF-')) return undefined;
  // The address has the page's origin. With this type no browser runs the bytes as a page.
  if (!addresses.has(id))
    addresses.set(id, URL.createObjectURL(new Blob([bytes], { type: 'application/pdf' })));
  return addresses.get(id);
}

function PdfLink({ id, page }: { id: string; page: number }) {
  const [address, setAddress] = useState<string>();
  useEffect(() => void pdfAddress(id).then(setAddress, () => undefined), [id]);
  if (!address) return null;
  return (
    <a href={`${address}#page=${page}`} target="_blank" rel="noopener">
      {words.value.openPdf(page)}
    </a>
  );
}

function Source(props: { citation: Citation; file?: ChatFile; place?: string }) {
  const { citation, file, place = placeOf(citation) } = props;
  const [isOpen, setOpen] = useState(false);
  const { page, heading, before, quote, after } = citation;
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <bdi class="place">{place}</bdi> <bdi class="quote">{quote}</bdi>
      </summary>
      <div class="passage">
        {heading && <b dir="auto">{heading}</b>}
        <blockquote dir="auto">
          {before}
          <mark>{quote}</mark>
          {after}
        </blockquote>
        {isOpen && file && page ? <PdfLink id={file.id} page={page} /> : null}
      </div>
    </details>
  );
}

function List(props: { citations: Citation[]; files: ChatFile[]; places?: string[] }) {
  const { citations, files, places } = props;
  return (
    <ol>
      {citations.map((it, index) => (
        <li key={index}>
          <Source
            citation={it}
            file={files.find((file) => file.name === it.file)}
            place={places?.[index]}
          />
        </li>
      ))}
    </ol>
  );
}

/** Shows the passages that a search has found while one waits. Those that were opened stay. */
export function Passages(props: { found?: Citation[]; files: ChatFile[]; waits: boolean }) {
  const { files, waits } = props;
  const [opened, setOpened] = useState<Citation[]>();
  const found = opened ?? (waits ? props.found : undefined);
  if (!found?.length) return null;
  return (
    <div class="sources found" onClick={() => setOpened(found)}>
      <h2>{words.value.passagesFound}</h2>
      <List citations={found} files={files} />
    </div>
  );
}

const shownAtFirst = 5;

export function Sources({ report, files }: { report: Report; files: ChatFile[] }) {
  const w = words.value;
  const [showsAll, setShowsAll] = useState(false);
  const { citations } = report;
  const read = account(report);
  if (!citations.length && !read && !report.notes.length) return null;
  return (
    <div class="sources">
      {citations.length > 0 && (
        <>
          <h2>{sourcesTitle(report)}</h2>
          <List
            citations={citations.slice(0, showsAll ? undefined : shownAtFirst)}
            files={files}
            places={inOwnLanguage(report)?.places}
          />
        </>
      )}
      {citations.length > shownAtFirst && (
        <button class="link" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? w.showFewer : w.showAll(citations.length)}
        </button>
      )}
      {read && <p>{read}</p>}
      {notesOf(report).map((note) => (
        <p key={note} class="left-out" role="note">
          {note}
        </p>
      ))}
    </div>
  );
}
