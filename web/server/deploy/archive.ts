/** Packs the editor's files for a download, which users unpack in their project's folder. */
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { HIDDEN } from '../../../lib/hidden.js';
import { isEnvFile } from '../../../model/project/manifest.js';
import { guessFileMode, hasPrivateKey } from '../../../model/project/mounted-files.js';
import { isInsideCheckout } from '../../../model/stack/definition.js';
import { DEFAULT_ENV_FILE } from '../../../model/variables/names.js';
import { hasRedactedLines } from '../../../model/variables/sealed-lines.js';
import { OMITTED_VALUE } from '../../../stackfiles/capture.js';
import type { StackUpload, UploadedFile } from '../../protocol/deploy.js';
import type { ReadStack } from './read-stack.js';

/** Gets the field Variables, which has only the used part of `.env`, and no password. */
const VARIABLES_FILE = 'stack-variables.env';
/** Ends the name of a file that must not replace the user's own. The file still counts as an env file. */
const INCOMPLETE_SUFFIX = '.incomplete.env';
const PRIVATE_MODE = 0o600;

/** Returns a tar.gz. `read` is undefined if the cluster cannot tell about the stack. */
export async function packUpload(upload: StackUpload, read: ReadStack | undefined): Promise<Buffer> {
  const entries = new Map<string, { data: Buffer; mode: number }>();
  for (const file of upload.files) {
    const { path } = file;
    if (file.isTruncated || (path === DEFAULT_ENV_FILE && file.data === '')) continue;
    // Such a file has come from the user's .git, with its ignore rules.
    if (upload.isCheckout && path.startsWith('.git/')) continue;
    const data = Buffer.from(file.data, 'base64');
    const isWhole = !hasRedactedLines(data.toString()) && (path !== DEFAULT_ENV_FILE || isUsersOwn(file, upload, read));
    entries.set(toArchivePath(path) + (isWhole ? '' : INCOMPLETE_SUFFIX), { data, mode: findMode(path, data, read) });
  }
  if (upload.variables.trim() !== '') {
    // A deploy from this file must not take a placeholder for the value.
    const lines = upload.variables
      .split('\n')
      .map((line) => (line.includes(HIDDEN) || line.endsWith(`=${OMITTED_VALUE}`) ? `# ${line}` : line));
    entries.set(VARIABLES_FILE, { data: Buffer.from(`${lines.join('\n')}\n`), mode: PRIVATE_MODE });
  }
  const archive = pack();
  for (const [name, { data, mode }] of entries) archive.entry({ name, mode }, data);
  archive.finalize();
  return promisify(gzip)(await buffer(archive));
}

/** Whoever deploys chooses the paths, so none may lead out of the folder, or into ".git". */
const toArchivePath = (path: string): string =>
  isInsideCheckout(path) ? path : `_outside${posix.resolve('/', path).replace(/\/\.(?=git(\/|$))/gi, '/_')}`;

/** Whether the editor's `.env` began as the user's. A deploy usually does not store that file, or stores it empty. */
function isUsersOwn(
  { original }: UploadedFile,
  { base, isCheckout }: StackUpload,
  read: ReadStack | undefined,
): boolean {
  if (base === undefined || isCheckout) return original !== null;
  const { edit, content } = read?.storedFiles ?? {};
  const edited = edit?.originals.find(({ path }) => path === DEFAULT_ENV_FILE);
  return Boolean((edited?.data ?? content?.files.get(DEFAULT_ENV_FILE))?.length);
}

/** A browser tells no permissions, and the managers know only those of mounted files. */
function findMode(path: string, data: Buffer, read: ReadStack | undefined): number {
  const { deployed, storedFiles, ready } = read ?? {};
  const entry = deployed?.get(path);
  const known = entry?.kind === 'file' ? entry : storedFiles?.mountedFiles.find((file) => file.path === path);
  const isSecret =
    ready && Object.values(ready.project.secrets).some(({ file }) => file === posix.resolve(ready.top, path));
  return known?.mode ?? (isSecret || isEnvFile(path) || hasPrivateKey(data) ? PRIVATE_MODE : guessFileMode(data));
}
