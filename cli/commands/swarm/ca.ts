/**
 * `swarm ca`: prints the certificate of the swarm's root CA, or rotates the root CA and waits until all nodes use the
 * new one.
 */
import { Option } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { computeRotationProgress } from '../../../model/node/root-rotation.js';
import type { Cluster, Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { collectValues } from '../../flags/define.js';
import { EXTERNAL_CA, parseExternalCa } from '../../flags/external-ca.js';
import { parseDuration } from '../../flags/units.js';
import type { PollResult } from '../../progress/poll.js';
import { poll } from '../../progress/poll.js';
import { chooseDisplay, type WaitFlags } from '../await-services.js';
import type { AddCommand } from '../shared.js';
import { CERT_EXPIRY } from './options.js';

interface CaFlags extends WaitFlags {
  rotate?: boolean;
  caCert?: string;
  caKey?: string;
  certExpiry?: string;
  externalCa?: string[];
}

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--rotate', 'Rotate the swarm CA - if no certificate or key is provided, new ones will be generated')
    .option('--ca-cert <pem-file>', 'Path to the PEM-formatted certificate of the new root CA')
    .option('--ca-key <pem-file>', 'Path to the PEM-formatted key of the new root CA')
    .option(...CERT_EXPIRY)
    .option(...EXTERNAL_CA, collectValues);
  command.addOption(
    new Option('-d, --detach', 'Exit immediately instead of waiting for the root rotation to converge'),
  );
  command.option('-q, --quiet', 'Suppress progress output').action(
    app.action<CaFlags>(async (_, flags) => {
      checkFlags(flags);
      if (!flags.rotate) return printRootCa(app);
      await startRotation(app, flags);
      return flags.detach ? exitCodes.done : waitForRotation(app, flags);
    }),
  );
};

/** Checks the combination of flags as Docker does. Throws FLAG_ALONE. */
function checkFlags({ rotate, caCert, caKey, certExpiry, externalCa }: CaFlags): void {
  const given = { '--ca-cert': caCert, '--ca-key': caKey, '--cert-expiry': certExpiry, '--external-ca': externalCa };
  const requireOtherFlag = (flag: keyof typeof given, other: string, isOtherGiven: boolean): void => {
    if (given[flag] !== undefined && !isOtherGiven) throw swarmError('FLAG_ALONE', { flag, other });
  };
  for (const flag of Object.keys(given) as (keyof typeof given)[]) requireOtherFlag(flag, '--rotate', rotate === true);
  requireOtherFlag('--external-ca', '--ca-cert', caCert !== undefined);
  requireOtherFlag('--ca-cert', '--ca-key or --external-ca', (caKey ?? externalCa) !== undefined);
  requireOtherFlag('--ca-key', '--ca-cert', caCert !== undefined);
}

/** Prints the root certificate that the join tokens refer to, and on stderr the progress of any rotation. */
async function printRootCa(app: App): Promise<void> {
  const cluster = await app.cluster.getCluster({});
  app.io.out(cluster.root_ca.certificate);
  if (cluster.root_ca.rotation) app.io.err(`${(await checkRotation(app)).lines.join('\n')}\n`);
}

async function startRotation({ io, cluster }: App, { caCert, caKey, certExpiry, externalCa }: CaFlags): Promise<void> {
  const read = (path: string | undefined): Buffer => Buffer.from(path === undefined ? '' : io.readFile(path));
  const rotate_root = { certificate: read(caCert), key: read(caKey) };
  const { version, spec, root_ca } = await cluster.getCluster({});
  if (certExpiry !== undefined) spec.node_cert_expiry = parseDuration('--cert-expiry', certExpiry);
  if (externalCa) {
    const root = rotate_root.certificate;
    const readFile = (path: string): string => io.readFile(path);
    spec.external_cas = externalCa.map((line) => parseExternalCa(line, { root, readFile }));
  }
  const getTargetRoot = (cluster: Pick<Cluster, 'root_ca'>): string =>
    (cluster.root_ca.rotation ?? cluster.root_ca).certificate.toString('base64');
  const previousRoot = getTargetRoot({ root_ca });
  await cluster.updateCluster(
    { version: version.index, spec, rotate_root },
    { isApplied: (current) => getTargetRoot(current) !== previousRoot, checkCommand: 'swarm ca' },
  );
}

async function waitForRotation(app: App, flags: WaitFlags): Promise<ExitCode> {
  const outcome = await poll(app, chooseDisplay(app, flags), () => checkRotation(app));
  if (outcome === 'interrupted') {
    app.io.err('Operation continuing in background.\nUse `swarm ca` to check progress.\n');
    return exitCodes.interrupted;
  }
  if (!flags.quiet) {
    app.io.out((await app.cluster.getCluster({})).root_ca.certificate);
    app.io.err(
      'The join tokens have changed: "swarm join-token worker" and "swarm join-token manager" show them. Client certificates are revoked. Make a new backup: older ones have the old root.\n',
    );
  }
  return exitCodes.done;
}

async function checkRotation(app: App): Promise<PollResult<string>> {
  const { nodes } = await app.cluster.listNodes({});
  return describeRotationProgress(await app.cluster.getCluster({}), nodes);
}

/** Limits the list of pending nodes, which has hundreds of entries at first in a large cluster. */
const LISTED_NODES_MAX = 10;

/**
 * Describes the progress of a root CA rotation. First each node gets a certificate from the new root (until then it is
 * `uncertified`), and then the nodes stop trusting the old root. It is `done` when every node that is up trusts only
 * the new root.
 */
function describeRotationProgress(cluster: Cluster, nodes: readonly Node[]): PollResult<string> {
  const { digest, uncertified, trustingOtherRoots } = computeRotationProgress(cluster, nodes);
  const isRotating = cluster.root_ca.rotation !== null;
  const pending = isRotating ? uncertified : trustingOtherRoots;
  const formatCount = (missing: readonly Node[]): string => `${nodes.length - missing.length}/${nodes.length} nodes`;
  const lines = [
    `desired root digest: ${digest}`,
    `  rotated TLS certificates:  ${formatCount(uncertified)}`,
    `  rotated CA certificates:   ${formatCount(isRotating ? nodes : trustingOtherRoots)}`,
    ...pending.slice(0, LISTED_NODES_MAX).map((node) => `  waiting for ${getDisplayName(node)}${explainDelay(node)}`),
    ...(pending.length > LISTED_NODES_MAX ? [`  waiting for ${pending.length - LISTED_NODES_MAX} more nodes`] : []),
  ];
  return { done: !isRotating && pending.length === 0, lines };
}

const getDisplayName = ({ id, spec, description }: Node): string => description?.hostname || spec.name || id;

const explainDelay = ({ id, status }: Node): string =>
  status.state === 'ready'
    ? ''
    : `, which is ${status.state}: start it, or run "swarm node rm --force ${id}" if it is lost`;
