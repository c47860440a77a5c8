/** Packs the editor's files for a download. */
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { HIDDEN } from '../../../lib/hidden.js';
import { isEnvFile } from '../../../model/project/manifest.js';
import { isInsideCheckout } from '../../../model/stack/definition.js';
import { DEFAULT_ENV_FILE } from '../../../model/variables/names.js';
import { OMITTED_VALUE } from '../../../stackfiles/capture.js';
import type { StackUpload } from '../../protocol/deploy.js';

/** Gets the field Variables if the files have a `.env` of their own. */
const VARIABLES_FILE = 'stack-variables.env';

/** Returns a tar.gz. Whoever deploys chooses the paths, so none may lead out of the folder, or into ".git". */
export async function packUpload({ files, variables }: StackUpload): Promise<Buffer> {
  const contents = new Map(
    files.flatMap(({ path, data, isTruncated }) => {
      if (isTruncated || (path === DEFAULT_ENV_FILE && data === '')) return [];
      const moved = `_outside${posix.resolve('/', path).replace(/\/\.(?=git(\/|$))/gi, '/_')}`;
      return [[isInsideCheckout(path) ? path : moved, Buffer.from(data, 'base64')] as const];
    }),
  );
  if (variables.trim() !== '') {
    // A deploy from this file must not take a placeholder for the value.
    const lines = variables
      .split('\n')
      .map((line) => (line.includes(HIDDEN) || line.endsWith(`=${OMITTED_VALUE}`) ? `# ${line}` : line));
    contents.set(
      contents.has(DEFAULT_ENV_FILE) ? VARIABLES_FILE : DEFAULT_ENV_FILE,
      Buffer.from(`${lines.join('\n')}\n`),
    );
  }
  const archive = pack();
  for (const [name, data] of contents) archive.entry({ name, mode: isEnvFile(name) ? 0o600 : 0o644 }, data);
  archive.finalize();
  return promisify(gzip)(await buffer(archive));
}
