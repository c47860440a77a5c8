import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { rfc3339, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { ensureFolder } from '../../../lib/files.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { storedNode } from '../../../proto/objects.js';
import { servedAt } from '../../../model/node/served-at.js';
import { formatAddr, parseAddr } from '../../../proto/rpc/address.js';
import type { Node } from '../../../proto/types.js';
import { createRequest, generateKeys, privateKeyToPem } from '../../../proto/x509.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';
import { howToAddFlag } from '../../daemon.js';
import { parseCount } from '../../flags/units.js';
import { writePrivateFile } from '../../private-file.js';
import { exact } from '../../render/visible.js';
import type { AddCommand } from '../shared.js';

/** Docker's default port with TLS. All examples for --api use it. */
const USUAL_PORT = 2376;
const API_FLAG = `--api 0.0.0.0:${USUAL_PORT}`;
const DAY: Millis = 24 * 3_600_000;

interface Options {
  out?: string;
  days: string;
}

/** The key is generated here and never leaves this host. The managers only sign the request. */
export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<name>', 'who uses it, such as "laptop"')
    .option('-o, --out <dir>', 'Folder for ca.pem, cert.pem and key.pem (default: a folder called <name>, here)')
    .option('--days <n>', 'How long it is valid', '365')
    .addHelpText(
      'after',
      '\nThese files give root on every node: keep them secret. Managers serve the API over the network when their swarmd runs with --api.' +
        '\n\nExample:\n  swarm api cert laptop\n  DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=laptop DOCKER_HOST=tcp://10.0.0.1:2376 docker service ls',
    )
    .action(
      app.action<Options>(async ([name = ''], { out = name, days }) => {
        const lifetime = parseCount('--days', days);
        const keys = await generateKeys();
        const { certificate, root } = await unary(
          app.control,
          'IssueApiCertificate',
          { name, csr: Buffer.from(await createRequest(keys)), days: lifetime },
          { shownBy: 'swarm api cert' },
        );
        const folder = resolve(app.io.cwd, out);
        const files = { 'ca.pem': root, 'cert.pem': certificate, 'key.pem': await privateKeyToPem(keys.privateKey) };
        ensureFolder(folder);
        refuseForeign(folder, Object.keys(files), root);
        for (const [file, data] of Object.entries(files)) await writePrivateFile(join(folder, file), data);
        const end = rfc3339(app.io.clock.now() + lifetime * DAY).slice(0, 10);
        const { node_id: here, advertise_addr: addr } = await unary(app.local, 'GetStatus', {});
        const nodes = (await unary(app.control, 'ListNodes', {})).nodes.map(storedNode);
        const [served] = servedAt(nodes, 'docker_api', here).map(formatAddr);
        const usual = addr ? formatAddr({ ...parseAddr(addr), port: USUAL_PORT }) : `MANAGER:${USUAL_PORT}`;
        const manager = served ?? usual;
        const isMissing = served === undefined && areUpToDate(nodes, app);
        app.io.out(exact(`${folder}\n`));
        app.io.err(
          `These files give root on every node: keep them secret. They are valid until ${end}.\n` +
            (isMissing
              ? `No manager serves the Docker API over the network yet. ${howToAddFlag(app.io, app.host, API_FLAG)}\n`
              : '') +
            'To use the files on another machine, copy the folder to it, and run this beside the folder:\n' +
            `    docker context create ${shellQuote(name)} --docker ${endpointOf(manager, basename(folder))}\n`,
        );
      }),
    );
};

/** Returns the value of `--docker` for a shell. The docker command reads it as a line of CSV. */
function endpointOf(manager: string, folder: string): string {
  const fields = [`host=tcp://${manager}`, ...['ca', 'cert', 'key'].map((file) => `${file}=${folder}/${file}.pem`)];
  const line = fields.map((field) => (/[",\n]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field)).join();
  return /["$`\\!\p{Cc}]/u.test(line) ? shellQuote(line) : `"${line}"`;
}

/** Whether all managers say where they serve the API. Those of earlier versions do not, nor pass it on. */
const areUpToDate = (nodes: readonly Node[], { io }: App): boolean =>
  nodes.every(({ manager_status, description }) => !manager_status || description?.swarm_version === io.version);

/** Refuses to replace files of another swarm: they may be the user's only access to it. Throws FILE_UNWRITABLE. */
function refuseForeign(folder: string, files: readonly string[], root: Uint8Array): void {
  const there = files.filter((file) => existsSync(join(folder, file)));
  const owner = there.includes('ca.pem') ? swarmOf(readFileSync(join(folder, 'ca.pem'))) : undefined;
  if (there.length === 0 || owner === swarmOf(root)) return;
  const detail = `${there.join(', ')} in it ${there.length === 1 ? 'is' : 'are'} not of this swarm. Remove what you no longer need, or choose another folder with --out`;
  throw swarmError('FILE_UNWRITABLE', { path: folder, detail });
}

/**
 * Returns the swarm's id, from the subject of the root certificate. "swarm api revoke" does not change it. Returns
 * undefined if this is not a certificate.
 */
function swarmOf(root: Uint8Array): string | undefined {
  try {
    return new X509Certificate(root).subject;
  } catch {
    return undefined;
  }
}
