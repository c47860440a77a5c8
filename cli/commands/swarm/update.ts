/**
 * `swarm update`: changes the cluster's settings, including those of the reverse proxy's routes and their ACME
 * certificates. EAB is ACME's External Account Binding.
 */
import type { Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { describeNodesUnableToEncrypt } from '../../../model/health/encryption.js';
import { validateAlertDelay } from '../../../model/health/times.js';
import { LAST_LINES_LABEL } from '../../../model/labels.js';
import { runsCommands } from '../../../model/volume/methods/table.js';
import type { Cluster, ClusterSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes } from '../../exit-codes.js';
import {
  addFlags,
  applyFlags,
  collectValues,
  isAnyFlagGiven,
  textFlag,
  hideDefaultsInHelp,
} from '../../flags/define.js';
import { EXTERNAL_CA, parseExternalCa } from '../../flags/external-ca.js';
import { routeSettingFlags } from '../../flags/route-settings.js';
import { parseDuration } from '../../flags/units.js';
import { joinLines } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';
import { listVolumes } from '../volume/records.js';
import {
  addPoolOptions,
  defineClusterFlags,
  parseMaskLength,
  warnAboutMaxSnapshots,
  type AddressPoolFlags,
} from './options.js';
import { renewSystemImages } from './renew-images.js';
import { formatUnlockInstructions } from './unlock-key.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning, printWarning } from '../../render/warning.js';

interface UpdateOptions extends AddressPoolFlags {
  externalCa?: string[];
  acmeEabKey?: string;
  renewImages?: boolean;
}

const flags = [
  ...defineClusterFlags('Change manager autolocking setting (--autolock=true or --autolock=false)'),
  textFlag<ClusterSpec>(
    '--exec <on|off>',
    'Allow or forbid "swarm exec", attach, cp and port-forward in the whole swarm',
    (spec, value, flag) => (spec.exec_off = isOff(flag, value)),
  ),
  textFlag<ClusterSpec>(
    '--alert-delay <duration>',
    'How long a node or service may be down before an alert. All other times of alerts change with it (default 30s)',
    (spec, value, flag) => {
      spec.alert_delay = parseDuration(flag, value);
      validateAlertDelay(spec.alert_delay);
    },
  ),
  textFlag<ClusterSpec>(
    '--last-lines <on|off>',
    'Keep the last log lines of failed tasks in the timeline, or keep none in the whole swarm',
    (spec, value, flag) => {
      if (isOff(flag, value)) spec.labels[LAST_LINES_LABEL] = 'off';
      else delete spec.labels[LAST_LINES_LABEL];
    },
  ),
];

function isOff(flag: string, value: string): boolean {
  if (value !== 'on' && value !== 'off')
    throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'on or off' });
  return value === 'off';
}

export const addCommand: AddCommand = (command, app) => {
  hideDefaultsInHelp(addFlags(command, flags).option(...EXTERNAL_CA, collectValues));
  addPoolOptions(command);
  command.option(
    '--renew-images',
    'Pin HAProxy and restic to what their tags are now, and replace the proxies one by one',
  );
  addFlags(command, routeSettingFlags);
  command.addHelpText(
    'after',
    '\nSettings that you do not name stay as they are.\n--default-addr-pool replaces all pools. Existing networks keep their subnets.',
  );
  command.action(
    app.action<UpdateOptions>(async (_, options) => {
      const changesSettings =
        options.externalCa !== undefined ||
        changesAddressPools(options) ||
        isAnyFlagGiven(command, routeSettingFlags) ||
        isAnyFlagGiven(command, flags);
      if (changesSettings) await updateSettings(app, command, options);
      if (options.renewImages) return renewSystemImages(app, (text) => app.io.out(text));
      // Without any setting, print the help, as Docker does.
      if (!changesSettings) app.io.out(command.helpInformation());
      return exitCodes.done;
    }),
  );
};

const changesAddressPools = ({ defaultAddrPool, defaultAddrPoolMaskLength }: AddressPoolFlags): boolean =>
  defaultAddrPool !== undefined || defaultAddrPoolMaskLength !== undefined;

async function updateSettings(app: App, command: Command, options: UpdateOptions): Promise<void> {
  const { externalCa, acmeEabKey, defaultAddrPool: pools, defaultAddrPoolMaskLength: maskLength } = options;
  const changesRoutes = isAnyFlagGiven(command, routeSettingFlags);
  const eabKeyFromStdin = acmeEabKey === '-' ? await app.io.readSecret('Key of the external account: ') : undefined;
  const readFile = (path: string): string =>
    path === '-' && eabKeyFromStdin !== undefined ? eabKeyFromStdin : app.io.readFile(path);
  const cluster = await app.cluster.getCluster({});
  const wasLocked = cluster.spec.encryption_config?.auto_lock_managers === true;
  const wasExecOff = cluster.spec.exec_off;
  applyFlags(command, flags, cluster.spec);
  applyFlags(command, routeSettingFlags, { spec: cluster.spec, readFile });
  warnAboutMaxSnapshots(app, cluster.spec);
  if (externalCa) {
    const root = cluster.root_ca.certificate;
    cluster.spec.external_cas = externalCa.map((line) => parseExternalCa(line, { root, readFile }));
  }
  const address_pools = {
    default_addr_pool: pools ?? cluster.default_addr_pool,
    subnet_size: maskLength === undefined ? cluster.subnet_size : parseMaskLength(maskLength),
  };
  await app.cluster.updateCluster({
    version: cluster.version.index,
    spec: cluster.spec,
    ...(changesAddressPools(options) && { address_pools }),
  });
  app.io.out('Swarm updated.\n');
  if (changesRoutes) warnAboutMissingAcmeEmail(app, cluster.spec);
  if (command.getOptionValueSource('encryption') === 'cli') await warnAboutNodesWithoutEncryption(app, cluster);
  if (cluster.spec.exec_off && !wasExecOff) await warnAboutFailingBackups(app);
  if (wasLocked || cluster.spec.encryption_config?.auto_lock_managers !== true) return;
  const { unlock_key: key } = await app.cluster.getUnlockKey({});
  app.io.out(formatUnlockInstructions(key));
}

function warnAboutMissingAcmeEmail(app: App, { acme }: ClusterSpec): void {
  if (!acme?.eab_id || acme.email !== '') return;
  printWarning(
    app.io,
    createWarning(
      'acme_email_missing',
      'some authorities, such as Google, refuse an external account without --acme-email',
    ),
  );
}

async function warnAboutNodesWithoutEncryption(app: App, cluster: Cluster): Promise<void> {
  const { nodes } = await app.cluster.listNodes({});
  app.io.err(
    joinLines(
      describeNodesUnableToEncrypt(cluster, nodes).map((text) =>
        formatWarning(createWarning('encryption_unavailable', text)),
      ),
    ),
  );
}

/**
 * Warns about volumes whose backups run commands in a container (`x-backup` in a stack file), since --exec=off forbids
 * those.
 */
async function warnAboutFailingBackups(app: App): Promise<void> {
  const failing = (await listVolumes(app)).filter(
    ({ in_use, policy: { backup } }) => in_use && backup && runsCommands(backup),
  );
  if (failing.length === 0) return;
  const names = formatShortList(failing.map(({ id }) => id));
  printWarning(
    app.io,
    createWarning(
      'exec_off_fails_backups',
      `the backups of ${names} will fail, since --exec=off forbids the commands of x-backup`,
    ),
  );
}
