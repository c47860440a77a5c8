/**
 * `swarm api cert`: issues a client certificate with full access to the Docker API that the managers serve, and writes
 * it to a folder.
 */
import { resolve } from 'node:path';
import { DAY, formatRfc3339 } from '../../../lib/clock.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../../proto/x509.js';
import { parseCount } from '../../flags/units.js';
import { toRawOutput } from '../../render/escape.js';
import { formatDockerContextCommand, writeCertificate } from '../access/certificate-files.js';
import { findDockerApiAddresses } from '../access/api-addresses.js';
import type { AddCommand } from '../shared.js';

interface Options {
  out?: string;
  days: string;
}

/** The private key is generated locally and never leaves this host. The managers only sign the certificate request. */
export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<name>', 'who uses it, such as "laptop"')
    .option('-o, --out <dir>', 'Folder for ca.pem, cert.pem and key.pem (default: a folder called <name>, here)')
    .option('--days <n>', 'How long it is valid', '365')
    .addHelpText(
      'after',
      '\nThese files give root on every node: keep them secret. "swarm access add" makes some with fewer rights.\nManagers serve the API over the network when their swarmd runs with --api.',
    )
    .action(
      app.action<Options>(async ([name = ''], { out = name, days }) => {
        const lifetimeDays = parseCount('--days', days);
        const keys = await generateKeys();
        const { certificate, root } = await app.cluster.issueApiCertificate(
          { name, csr: Buffer.from(await createNodeCsr(keys)), days: lifetimeDays },
          { checkCommand: 'swarm access ls' },
        );
        const folder = resolve(app.io.cwd, out);
        const key = await privateKeyToPem(keys.privateKey);
        await writeCertificate(folder, { ca: root.toString(), cert: certificate.toString(), key });
        const expiryDate = formatRfc3339(app.io.clock.now() + lifetimeDays * DAY).slice(0, 10);
        const { addresses, warning } = await findDockerApiAddresses(app);
        app.io.out(toRawOutput(`${folder}\n`));
        app.io.err(
          `These files give root on every node: keep them secret. They are valid until ${expiryDate}.\n${warning}` +
            'To use the files on another machine, copy the folder to it, and run this beside the folder:\n' +
            `    ${formatDockerContextCommand(name, addresses[0], folder)}\n`,
        );
      }),
    );
};
