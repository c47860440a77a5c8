/**
 * Finds the risks of `swarm status`: nothing has failed, but data, a secret or a right result is at stake until a user
 * acts. They cause no alert, and yet a swarm with a risk is not reported as well.
 */
import { formatCount } from '../../lib/format.js';
import type { DataAtRisk } from '../../proto/gen/swarm/v1/DataAtRisk.js';
import type { ServiceSpec, Volume } from '../../proto/types.js';
import { describeNameConflicts } from '../network/ambiguous-names.js';
import { describeMissingBackups, listStackData } from '../stack/backup-coverage.js';
import { ADD_STACK_BACKUP_ADVICE } from '../stack/backup.js';
import { describePlainTraffic } from './encryption.js';
import type { HealthContext } from './problem.js';

export function listRisks(
  context: HealthContext,
  specs: readonly ServiceSpec[],
  dataAtRisk: readonly DataAtRisk[],
): string[] {
  const { view } = context;
  const unprotected = dataAtRisk.flatMap(
    ({ volume, protection }) => (protection === 'none' && view.volumes.get(volume)) || [],
  );
  return [
    ...describePlainTraffic(view.cluster(), [...view.nodes.values()]),
    ...describeUnprotectedData(specs, [...view.volumes.values()], unprotected),
    ...describeNameConflicts(specs, {
      getNetworkName: (id) => view.networks.get(id)?.spec.name ?? id,
      readConfig: ({ config_id }) => view.configs.get(config_id)?.spec.data.toString() ?? '',
    }),
  ];
}

/** The report lists the `unprotected` volumes by name already. Those that have opted out of backups are no risk. */
function describeUnprotectedData(
  specs: readonly ServiceSpec[],
  volumes: readonly Volume[],
  unprotected: readonly Volume[],
): string[] {
  const locations = listStackData(specs, volumes);
  const listSources = ({ name, policy }: Volume): string[] => [name, policy.source];
  const [wanted, listed] = [new Set(locations.map(({ source }) => source)), new Set(unprotected.flatMap(listSources))];
  const { scheduled = [], unscheduled = [] } = Object.groupBy(
    unprotected.filter(
      (volume) => volume.stacks.length === 0 || listSources(volume).some((source) => wanted.has(source)),
    ),
    ({ policy }) => (policy.backup ? 'scheduled' : 'unscheduled'),
  );
  const describeCount = (group: readonly Volume[], text: string): string[] =>
    group.length === 0 ? [] : [`${formatCount(group.length, 'volume')} ${group.length === 1 ? 'has' : 'have'} ${text}`];
  return [
    ...describeCount(unscheduled, `no backup. To back up the volumes of a stack, ${ADD_STACK_BACKUP_ADVICE}`),
    ...describeCount(scheduled, 'no backup yet. To make one now, use "swarm stack backup" or "swarm volume backup"'),
    ...describeMissingBackups(locations.filter(({ source }) => !listed.has(source))),
  ];
}
