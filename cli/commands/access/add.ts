/** `swarm access add`: issues a client certificate with a role. */
import { resolve } from 'node:path';
import { millisToNanos } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { encodeCredentials } from '../../../model/access/credentials.js';
import { createRequest, generateKeys, privateKeyToPem } from '../../../proto/x509.js';
import { parseSpan } from '../../flags/units.js';
import { exact } from '../../render/visible.js';
import type { AddCommand } from '../shared.js';
import { dockerContextCommand, writeCertificate } from './certificate-files.js';
import { SHOWN_BY } from './ls.js';
import { inWords, isRoot, rightsOf, ROLE_HELP, withStackFlags, type RightsOptions } from './rights.js';
import { whereServed } from './served.js';

interface Options extends RightsOptions {
  expires: string;
  out?: string;
}

/** The private key is generated locally. The managers only sign the certificate request. */
export const addCommand: AddCommand = (command, app) => {
  withStackFlags(command)
    .argument('<name>', 'who uses it, such as "ci". The timeline shows this name')
    .requiredOption('--role <role>', ROLE_HELP)
    .option('--expires <duration>', 'How long it is valid, such as 12h or 90d', '365d')
    .option('-o, --out <dir>', "Write ca.pem, cert.pem and key.pem into this folder, for Docker's clients")
    .addHelpText(
      'after',
      `
Prints one line, with a certificate, its key and the addresses of the managers. Give it to "swarm" as $SWARM_CREDENTIALS.
Managers accept it when their swarmd runs with --api. For a browser, use "swarm ui token".

Examples:
  swarm access add ci --role deploy --stack shop --share network:proxy
  swarm access add grafana --role view --expires 90d --out grafana`,
    )
    .action(
      app.action<Options>(async ([name = ''], options) => {
        const { io, cluster } = app;
        const rights = rightsOf(options);
        const lifetime = millisToNanos(parseSpan('--expires', options.expires));
        const { addresses, warning } = await whereServed(app);
        const keys = await generateKeys();
        const request = { grant: { name, ...rights, lifetime }, csr: Buffer.from(await createRequest(keys)) };
        const { grant, certificate, root } = await cluster.addCertificate(request, SHOWN_BY).catch(tooOld);
        const files = {
          ca: root.toString(),
          cert: certificate.toString(),
          key: await privateKeyToPem(keys.privateKey),
        };
        const folder = options.out === undefined ? undefined : resolve(io.cwd, options.out);
        if (folder !== undefined)
          await writeCertificate(folder, files).catch(async (error: unknown) => {
            await cluster.revokeGrants({ ref: grant.id, with_certificates: true }, SHOWN_BY);
            throw error;
          });
        const hosts = addresses.map((address) => `tcp://${address}`);
        io.out(exact(`${folder ?? encodeCredentials({ ...files, hosts })}\n`));
        const use =
          folder === undefined
            ? 'Keep the line secret, and give it to "swarm" as $SWARM_CREDENTIALS. Nothing shows it again.\n'
            : `Keep the files secret. Beside their folder, this lets the docker command use them:\n    ${dockerContextCommand(name, addresses[0], folder)}\n`;
        const caution = isRoot(rights) ? ' That role is root on every node.' : '';
        io.err(`${name} has ${inWords(rights)} until ${grant?.until.slice(0, 10)}.${caution}\n${use}${warning}`);
      }),
    );
};

function tooOld(error: unknown): never {
  const why = 'this manager knows no roles yet: run "swarm upgrade". Until then, "swarm api cert" gives full access';
  throw hasCode(error, 'UNIMPLEMENTED') ? swarmError('USAGE', { why }, { cause: error }) : error;
}
