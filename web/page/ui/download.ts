import { clock } from '../link/time.js';

/** Has the browser save the content as a file. */
export function download(name: string, content: string | Uint8Array<ArrayBuffer>): void {
  const type = typeof content === 'string' ? 'text/plain' : 'application/octet-stream';
  const href = URL.createObjectURL(new Blob([content], { type }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  clock.after(60_000, () => URL.revokeObjectURL(href));
}
