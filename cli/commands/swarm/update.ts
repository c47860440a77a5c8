import { swarmError } from '../../../lib/errors.js';
import { someOf } from '../../../lib/some-of.js';
import { knownFeatures } from '../../../model/features/features.js';
import { unableNodes } from '../../../model/health/encryption.js';
import { checkAlertDelay } from '../../../model/health/times.js';
import { LAST_LINES_LABEL } from '../../../model/labels.js';
import { checkLevel, checkRoutesAvailable } from '../../../model/route/available.js';
import { runsCommands } from '../../../model/volume/methods/table.js';
import type { Cluster, ClusterSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { addFlags, applyFlags, collect, isAnyGiven, text, withoutDefaults } from '../../flags/define.js';
import { EXTERNAL_CA, parseExternalCa } from '../../flags/external-ca.js';
import { routeSettingFlags } from '../../flags/route-settings.js';
import { parseDuration } from '../../flags/units.js';
import { asLines } from '../../render/visible.js';
import type { AddCommand } from '../shared.js';
import { listVolumes } from '../volume/records.js';
import { addPoolOptions, clusterFlags, parseMaskLength, warnOfSnapshots, type PoolOptions } from './options.js';
import { unlockInstructions } from './unlock-key.js';

const flags = [
  ...clusterFlags('Change manager autolocking setting (--autolock=true or --autolock=false)'),
  text<ClusterSpec>(
    '--exec <on|off>',
    'Allow or forbid "swarm exec", attach, cp and port-forward in the whole swarm',
    (spec, value, flag) => (spec.exec_off = isOff(flag, value)),
  ),
  text<ClusterSpec>(
    '--alert-delay <duration>',
    'How long a node or service may be down before an alert. All other times of alerts change with it (default 30s)',
    (spec, value, flag) => {
      spec.alert_delay = parseDuration(flag, value);
      checkAlertDelay(spec.alert_delay);
    },
  ),
  text<ClusterSpec>(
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
  withoutDefaults(addFlags(command, flags).option(...EXTERNAL_CA, collect));
  addPoolOptions(command);
  addFlags(command, routeSettingFlags);
  command.addHelpText(
    'after',
    '\nSettings that you do not name stay as they are.\n--default-addr-pool replaces all pools. Existing networks keep their subnets.',
  );
  command.action(
    app.action<PoolOptions & { externalCa?: string[]; acmeEabKey?: string }>(async (_, options) => {
      const { externalCa, acmeEabKey, defaultAddrPool: pools, defaultAddrPoolMaskLength: size } = options;
      const isOfPools = pools !== undefined || size !== undefined;
      const isOfRoutes = isAnyGiven(command, routeSettingFlags);
      // Without any setting, print the help, as Docker does.
      if (!externalCa && !isOfRoutes && !isOfPools && !isAnyGiven(command, flags))
        return app.io.out(command.helpInformation());
      const typed = acmeEabKey === '-' ? await app.io.readSecret('Key of the external account: ') : undefined;
      const readFile = (path: string): string => (path === '-' && typed !== undefined ? typed : app.io.readFile(path));
      const cluster = await app.cluster.getCluster({});
      if (isOfRoutes) checkRoutesAvailable(cluster);
      const locked = cluster.spec.encryption_config?.auto_lock_managers === true;
      const wasOff = cluster.spec.exec_off;
      applyFlags(command, flags, cluster.spec);
      applyFlags(command, routeSettingFlags, { spec: cluster.spec, readFile });
      // An older manager would silently drop a setting that it does not know.
      for (const feature of knownFeatures.above(cluster.feature_level, 'ClusterSpec', cluster.spec))
        checkLevel(cluster, feature);
      warnOfSnapshots(app, cluster.spec);
      if (externalCa) {
        const root = cluster.root_ca.certificate;
        cluster.spec.external_cas = externalCa.map((line) => parseExternalCa(line, { root, readFile }));
      }
      const address_pools = {
        default_addr_pool: pools ?? cluster.default_addr_pool,
        subnet_size: size === undefined ? cluster.subnet_size : parseMaskLength(size),
      };
      await app.cluster.updateCluster({
        version: cluster.version.index,
        spec: cluster.spec,
        ...(isOfPools && { address_pools }),
      });
      app.io.out('Swarm updated.\n');
      if (isOfRoutes) warnOfMissingContact(app, cluster.spec);
      if (command.getOptionValueSource('encryption') === 'cli') await warnOfUnableNodes(app, cluster);
      if (cluster.spec.exec_off && !wasOff) await warnOfBackups(app);
      if (locked || cluster.spec.encryption_config?.auto_lock_managers !== true) return;
      const { unlock_key: key } = await app.cluster.getUnlockKey({});
      app.io.out(unlockInstructions(key));
    }),
  );
};

function warnOfMissingContact(app: App, { acme }: ClusterSpec): void {
  if (!acme?.eab_id || acme.email !== '') return;
  app.io.err('Warning: some authorities, such as Google, refuse an external account without --acme-email\n');
}

async function warnOfUnableNodes(app: App, cluster: Cluster): Promise<void> {
  const { nodes } = await app.cluster.listNodes({});
  app.io.err(asLines(unableNodes(cluster, nodes).map((text) => `Warning: ${text}`)));
}

async function warnOfBackups(app: App): Promise<void> {
  const failing = (await listVolumes(app)).filter(
    ({ in_use, policy: { backup } }) => in_use && backup && runsCommands(backup),
  );
  if (failing.length === 0) return;
  const names = someOf(failing.map(({ id }) => id));
  app.io.err(`Warning: the backups of ${names} will fail, since --exec=off forbids the commands of x-backup\n`);
}
