/**
 * The stack's clients. They reach every container that runs, also on a host that is cut off or hangs. That includes
 * whatever a name leads to, and a connection that is older than the name's records.
 */
import { TASK_LABEL } from '../../../engine/labels.js';
import { dataOf } from '../postgres/programs.js';
import type { Site } from './site.js';
import { DB, FILES } from './stack.js';

/** Of a commit's WAL. A segment fills in about a minute. */
const BYTES = [4_008, 4_008, 4_008, 40_008, 600_008];

export function writeEverywhere(site: Site): void {
  const { servers, around } = site;
  servers.step();
  commitRows(site);
  storeFiles(site);
  // Otherwise the WAL is still on its way when the next fault strikes.
  if (around.dice.chance(700)) servers.step();
}

function commitRows(site: Site): void {
  const { servers, around } = site;
  const ledger = site.ledgerOf(DB);
  for (const primary of servers.running('primary')) {
    const { host, container, copy, volume } = primary;
    if (volume !== DB || dataOf(primary).isStandby || !servers.hasFreeConnection(primary)) continue;
    const [row, taskId = ''] = [ledger.newWrite(), container.labels[TASK_LABEL]];
    servers.commit(primary, row, around.dice.pick(BYTES), () => {
      ledger.noteConfirmed(row, { host, taskId, writes: copy.writes });
      if (site.names.isReachedWhileStranded(primary)) ledger.counts['confirmed while stranded']++;
    });
  }
}

function storeFiles(site: Site): void {
  for (const host of site.cluster.hosts)
    for (const { labels } of host.engine.usersOf(FILES).filter(({ state }) => state === 'running')) {
      const [ledger, copy] = [site.ledgerOf(FILES), host.disk.mount(FILES)];
      const file = ledger.newWrite();
      copy.writes |= file;
      copy.modified = site.around.clock.now();
      ledger.noteConfirmed(file, { host, taskId: labels[TASK_LABEL] ?? '', writes: copy.writes });
    }
}
