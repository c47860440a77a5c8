/** `npm run release:pin -- --keyring FILE [--mirror URL] [VERSION]`: chooses the Node.js of hosts and releases. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { NodejsMirror } from '../../cli/hosts/runtime/mirror.js';
import { getNodejsOrigin } from '../../cli/hosts/runtime/origin.js';
import { ROOT } from '../tidy/project.js';
import { signedChecksums, withPins } from './pins.js';
import { CWD, IO, runScript } from './script.js';

const FILE = join(ROOT, 'cli/hosts/runtime/pinned.ts');

await runScript(async () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { keyring: { type: 'string' }, mirror: { type: 'string', default: getNodejsOrigin(process.env) } },
  });
  if (values.keyring === undefined) throw new Error('name the release keys of Node.js with --keyring FILE');
  const [version = readFileSync(join(ROOT, '.node-version'), 'utf8').trim()] = positionals;
  const list = `v${version.replace(/^v/, '')}/SHASUMS256.txt`;
  const checksums = await signedChecksums(new NodejsMirror(values.mirror, IO), list, resolve(CWD, values.keyring));
  writeFileSync(FILE, withPins(readFileSync(FILE, 'utf8'), checksums));
  console.log(`${FILE} now pins:\n${Object.keys(checksums).join('\n')}`);
});
