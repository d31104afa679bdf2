// Finds the files in what was dropped on the page, also those within folders.

export interface Found {
  /** Files within a folder have their path as their name: "notes/may.md". */
  files: { name: string; file: File }[];
  /** The paths of files and folders that are hidden, or that the browser could not open. */
  skipped: string[];
  /** Whether the search ended early, because there are more than `filesMax`. */
  isTooMany: boolean;
}

export const filesMax = 200;

/** A folder's reader returns its entries in batches, and then an empty one. */
async function entriesOf(folder: FileSystemDirectoryEntry): Promise<FileSystemEntry[]> {
  const reader = folder.createReader();
  const all: FileSystemEntry[] = [];
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((...ends) => reader.readEntries(...ends));
    if (batch.length === 0) return all.sort((a, b) => a.name.localeCompare(b.name));
    all.push(...batch);
  }
}

async function search(entry: FileSystemEntry, found: Found) {
  const name = entry.fullPath.replace(/^\//, '');
  try {
    if (entry.isFile) {
      const file = await new Promise<File>((...ends) =>
        (entry as FileSystemFileEntry).file(...ends),
      );
      found.files.push({ name, file });
      return;
    }
    for (const inner of await entriesOf(entry as FileSystemDirectoryEntry)) {
      if (found.files.length > filesMax) return;
      if (inner.name.startsWith('.')) found.skipped.push(`${name}/${inner.name}`);
      else await search(inner, found);
    }
  } catch {
    found.skipped.push(name);
  }
}

/** Returns the files of a drop or a paste. Call it within the event: afterwards the data is gone. */
export async function filesIn(data: DataTransfer): Promise<Found> {
  const items = [...data.items]
    .filter((item) => item.kind === 'file')
    .map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }));
  const found: Found = { files: [], skipped: [], isTooMany: false };
  for (const { entry, file } of items) {
    if (entry?.isDirectory) await search(entry, found);
    else if (file) found.files.push({ name: file.name, file });
  }
  return { ...found, isTooMany: found.files.length > filesMax };
}
