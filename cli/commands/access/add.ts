/**
 * `swarm access add`: issues a client certificate, or a link to the web UI. The managers record its name,
 * role and expiry as a "grant", which can be revoked. A certificate's "rights" are its role, and the stacks and shared
 * objects to which the role is limited.
 */
import { resolve } from 'node:path';
import { Option } from 'commander';
import { millisToNanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { encodeCredentials } from '../../../model/access/credentials.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../../proto/x509.js';
import type { App } from '../../app.js';
import { parseLongDuration } from '../../flags/units.js';
import { toRawOutput } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';
import { formatDockerContextCommand, writeCertificate } from './certificate-files.js';
import { ACCESS_CALL_OPTIONS } from './ls.js';
import { describeRights, isAdmin, parseRights, ROLE_HELP, addStackFlags, type RightsOptions } from './rights.js';
import { createUrlOption, DEFAULT_SIGN_IN_LIFETIME, printSignInLink } from './sign-in-link.js';
import { findDockerApiAddresses } from './api-addresses.js';

interface Options extends RightsOptions {
  expires?: string;
  out?: string;
  ui?: boolean;
  url?: string;
}

const DEFAULT_CERTIFICATE_LIFETIME = '365d';

export const addCommand: AddCommand = (command, app) => {
  addStackFlags(command)
    .argument('<name>', 'who uses it, such as "ci". The timeline shows this name')
    .requiredOption('--role <role>', ROLE_HELP)
    .option(
      '--expires <duration>',
      `How long it is valid, such as 12h or 90d (default ${DEFAULT_CERTIFICATE_LIFETIME}; with --ui ${DEFAULT_SIGN_IN_LIFETIME}, and 90d at most)`,
    )
    .addOption(new Option('--ui', 'Print a link that signs a browser in to the web UI').conflicts('out'))
    .addOption(createUrlOption())
    .option('-o, --out <dir>', "Write ca.pem, cert.pem and key.pem into this folder, for Docker's clients")
    .addHelpText(
      'after',
      `
Prints one line, with a certificate, its key and the addresses of the managers. Give it to "swarm" as $SWARM_CREDENTIALS.
Managers accept it when their swarmd runs with --api.

With --ui, prints a link that signs in one browser, within 10 minutes. Each browser needs a link of its own.
Managers serve the web UI when their swarmd runs with --ui. Each of them accepts the sign-in.

Examples:
  swarm access add ci --role deploy --stack shop --share network:proxy
  swarm access add ana --role view --ui
  swarm access add grafana --role view --expires 90d --out grafana`,
    )
    .action(
      app.action<Options>(([name = ''], options) => {
        if (options.ui) return printSignInLink(app, name, { expires: DEFAULT_SIGN_IN_LIFETIME, ...options });
        if (options.url !== undefined) throw swarmError('FLAG_ALONE', { flag: '--url', other: '--ui' });
        return issueCertificate(app, name, { expires: DEFAULT_CERTIFICATE_LIFETIME, ...options });
      }),
    );
};

/** The private key is generated locally. The managers only sign the certificate request. */
async function issueCertificate(app: App, name: string, options: Options & { expires: string }): Promise<void> {
  const { io, cluster } = app;
  const rights = parseRights(options);
  const lifetime = millisToNanos(parseLongDuration('--expires', options.expires));
  const { addresses, warning } = await findDockerApiAddresses(app);
  const keys = await generateKeys();
  const request = { grant: { name, ...rights, lifetime }, csr: Buffer.from(await createNodeCsr(keys)) };
  const { grant, certificate, root } = await cluster.addCertificate(request, ACCESS_CALL_OPTIONS);
  const files = {
    ca: root.toString(),
    cert: certificate.toString(),
    key: await privateKeyToPem(keys.privateKey),
  };
  const folder = options.out === undefined ? undefined : resolve(io.cwd, options.out);
  if (folder !== undefined)
    await writeCertificate(folder, files).catch(async (error: unknown) => {
      await cluster.revokeGrants({ ref: grant.id, with_certificates: true }, ACCESS_CALL_OPTIONS);
      throw error;
    });
  const hosts = addresses.map((address) => `tcp://${address}`);
  io.out(toRawOutput(`${folder ?? encodeCredentials({ ...files, hosts })}\n`));
  const usageHint =
    folder === undefined
      ? 'Keep the line secret, and give it to "swarm" as $SWARM_CREDENTIALS. Nothing shows it again.\n'
      : `Keep the files secret. Beside their folder, this lets the docker command use them:\n    ${formatDockerContextCommand(name, addresses[0], folder)}\n`;
  const caution = isAdmin(rights) ? ' That role is root on every node.' : '';
  io.err(`${name} has ${describeRights(rights)} until ${grant?.until.slice(0, 10)}.${caution}\n${usageHint}${warning}`);
}
