/** For tests: what a tab sends for a deploy. */
import type { StackUpload } from '../../protocol/deploy.js';

/** The first file is the Compose file. */
export function uploadOf(files: Record<string, string | Uint8Array>, more: Partial<StackUpload> = {}): StackUpload {
  const all = Object.entries(files).map(([path, data]) => ({ path, data: Buffer.from(data).toString('base64') }));
  return { files: all, compose: Object.keys(files).slice(0, 1), variables: '', name: 'shop', ...more };
}
