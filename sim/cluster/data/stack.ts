/** The stack whose data is at stake: PostgreSQL, and sometimes a service that stores files. */
import type { Dice } from '../../dice.js';
import { DUMP } from '../host/backup-calls.js';
import { PGDATA, POSTGRES_IMAGE } from '../postgres/files.js';

export const STACK = 'shop';
export const TARGET = 'vault';
/** Each names a service and its volume. */
export const [DB, FILES] = ['shop_db', 'shop_files'];

export interface Setup {
  readonly managers: number;
  readonly hosts: number;
  readonly hasStandby: boolean;
  readonly method: 'postgres' | 'dump';
  readonly onLoss: 'wait' | 'restore';
  readonly hasSets: boolean;
  /** Random commands and faults come between the steps of stories. */
  readonly isDisturbed: boolean;
  readonly volumes: readonly string[];
}

/** An automatic restore takes ten minutes, so few worlds have one. */
export function drawSetup(dice: Dice): Setup {
  const onLoss = dice.chance(150) ? 'restore' : 'wait';
  const hasSets = dice.chance(500);
  return {
    onLoss,
    hasSets,
    managers: 3,
    hosts: onLoss === 'restore' ? 4 : dice.pick([3, 3, 4, 5, 5]),
    hasStandby: dice.chance(900),
    method: dice.chance(650) ? 'postgres' : 'dump',
    volumes: hasSets && dice.chance(600) ? [DB, FILES] : [DB],
    isDisturbed: dice.chance(700),
  };
}

export function stackFile({ hosts, hasStandby, method, onLoss, hasSets, volumes }: Setup, release: number): string {
  const common = {
    environment: { RELEASE: String(release) },
    // Three hosts may have the data. With five hosts, the managers keep their quorum when two of these are lost.
    deploy: { placement: { constraints: ['node.hostname!=h1', 'node.hostname!=h2'].slice(0, hosts - 3) } },
  };
  const commands = method === 'dump' && { dump: DUMP, load: 'psql', ready: 'pg_isready' };
  const hasFiles = volumes.includes(FILES);
  return JSON.stringify({
    ...(hasSets && { 'x-backup': { to: TARGET } }),
    services: {
      db: { ...common, image: POSTGRES_IMAGE, volumes: [`db:${PGDATA}`] },
      ...(hasFiles && { files: { ...common, image: 'good:1', volumes: ['files:/files'] } }),
    },
    volumes: {
      db: { 'x-standby': hasStandby, 'x-on-loss': onLoss, 'x-backup': { to: TARGET, method, ...commands } },
      ...(hasFiles && { files: {} }),
    },
  });
}
