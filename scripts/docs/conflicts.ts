/** The arbiter's table as a page of the manual. */
import { ACTIVITIES } from '../../model/volume/activity.js';
import { DATA_REQUESTS, decideConflict, type DataRequest, type ConflictDecision } from '../../model/volume/arbiter.js';

const REQUESTS: Record<DataRequest, string> = {
  backup: '`volume backup`, `stack backup`',
  test: '`volume restore --test`',
  move: '`volume move`',
  restore: '`volume restore`, `stack restore`',
  'choice of another copy': '`volume use` of other data',
  'choice of the true copy': '`volume use` of the copy in use',
  'forced failover': 'the promotion of a lagging standby',
  copy: '`volume cp` into the volume',
  'removal of a copy': '`volume rm` of another copy',
  'removal of the true copy': '`volume rm` of the true copy',
  cancel: '`volume cancel`, `stack cancel`',
  run: '`swarm run` with the volume',
  deploy: '`stack deploy`, `stack rollback`',
  'removal of a service': '`service rm`, `stack rm`',
  drain: 'the switchover for a drain or a reboot',
  reboot: '`node reboot` of a node that takes part',
  'recovery of the managers': 'a recovery of the managers',
  failover: 'a failover',
  'automatic restore': '`x-on-loss: restore`',
  'replacement of the data': 'the end of `volume cp`, or a database that has gone back in time',
  'scheduled backup': 'a backup by the schedule of an `x-backup`',
  'default backup': 'a set by the schedule of default backups',
  'urgent backup': "a first base backup, a set's part, or a backup that a test has delayed",
  'scheduled test': 'a scheduled test',
  survey: "recording a node's copies",
  'change of records': 'merging or forgetting the records of a volume',
  'advance of the slot': "freeing WAL on the database's node",
  'removal of WAL': "removing any volume's expired WAL from its target",
};
const VERDICTS: readonly ConflictDecision[] = ['allow', 'preempt', 'wait', 'refuse'];

function renderRow(request: DataRequest): string {
  const lists = VERDICTS.map((verdict) =>
    ACTIVITIES.flatMap(([name]) => (decideConflict(request, name) === verdict ? name : [])),
  );
  const longest = lists.reduce((a, b) => (b.length > a.length ? b : a));
  const rest = longest.length === ACTIVITIES.length ? 'all' : 'all others';
  return `| ${REQUESTS[request]} | ${lists.map((list) => (list === longest ? rest : list.join(', '))).join(' | ')} |`;
}

export const conflictsPage = (): string => `# Conflicts between operations on data

<!-- Generated from model/volume/arbiter.ts by \`npm run docs\`. -->

A volume has one activity at a time, and so has a stack. A request about a volume meets an activity
of its stack only while that activity works on the volume. A command that a scheduled backup
would refuse waits for it.

| activity | meaning |
| --- | --- |
${ACTIVITIES.map(([name, words]) => `| ${name} | ${words} |`).join('\n')}

| request | runs beside | cancels | waits for | is refused during |
| --- | --- | --- | --- | --- |
${DATA_REQUESTS.map(renderRow).join('\n')}
`;
