/** Mistakes for the clusters with a database to find. */
import type { Change, ClusterMutation } from './cluster-mutation.js';

const IGNORES_HISTORY: Change = {
  file: 'manager/data/standby/postgres/server.ts',
  find: 'raw.is_ahead || (known !== undefined && !continuesHistory(current, known, raw.matches))',
  replace: 'false',
};

const mistakes: readonly ClusterMutation[] = [
  {
    title: 'keeps the standby in sync after `volume cp --replace`',
    file: 'manager/data/volumes/requests.ts',
    find: "withNextGeneration(withoutOperation, volume.missing === 'present' ? markStale(now) : markSplit('lost'), now)",
    replace: 'withoutOperation',
    also: IGNORES_HISTORY,
    rules: ['confirmed writes stay'],
    seed: 70,
  },
  {
    title: 'overlooks a snapshot that was put back',
    ...IGNORES_HISTORY,
    rules: ['confirmed writes stay', 'no newer copy is deleted'],
    seed: 196,
  },
  {
    title: 'does not offer a lagging standby',
    file: 'model/volume/fallbacks.ts',
    find: 'findStandbyFallback(volume) ?? []',
    replace: 'findStandbyFallback(volume)?.asOf === Infinity ? findStandbyFallback(volume) : []',
    rules: ['status offers the standby'],
    seed: 34,
  },
  {
    title: "deletes the standby's volume when a user goes on without the lost primary",
    file: 'model/volume/copies.ts',
    find: 'listClonesWithData(volume)',
    replace: "disposition.state === 'split' ? [] : listClonesWithData(volume)",
    rules: ['no newer copy is deleted'],
    seed: 182,
  },
  {
    title: 'restores a backup although a standby with every commit is back',
    file: 'manager/data/backups/loss.ts',
    find: "bestFallback?.kind !== 'standby'",
    replace: 'true',
    also: {
      file: 'manager/data/standby/pair-input.ts',
      find: "volumeAllows(view, volume, 'failover')",
      replace: "volume.operation?.kind !== 'restore'",
    },
    rules: ['confirmed writes stay'],
    seed: 235,
  },
];

export const dataMutations = mistakes.map((mistake): ClusterMutation => ({ ...mistake, world: 'data' }));
