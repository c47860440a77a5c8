import assert from 'node:assert/strict';
import test from 'node:test';
import { costTable } from './test-costs.js';

test('costs: the table divides the time among kinds of programs, and adds up the scenarios', () => {
  const use = (program: string, seconds: number, processes: number) => ({ program, seconds, processes });
  const scenarios = new Map([
    ['cheap', { total: 10, own: 1, polls: 2, programs: [use('swarm', 3, 9), use('dockerd', 4, 1)] }],
    ['dear', { total: 30, own: 2, polls: 5, programs: [use('swarm', 6, 20), use('swarmd', 8, 3), use('psql', 7, 4)] }],
  ]);
  assert.deepEqual(costTable(scenarios).replaceAll('\t', '|').trimEnd().split('\n'), [
    'total|commands|daemons|restic|engines|test|other|started|polls|scenario|programs',
    '40.0|9.0|8.0|0.0|4.0|3.0|16.0|29|7|all|swarm 9.0/29, swarmd 8.0/3, psql 7.0/4, dockerd 4.0/1',
    '30.0|6.0|8.0|0.0|0.0|2.0|14.0|20|5|dear|swarmd 8.0/3, psql 7.0/4, swarm 6.0/20',
    '10.0|3.0|0.0|0.0|4.0|1.0|2.0|9|2|cheap|dockerd 4.0/1, swarm 3.0/9',
  ]);
});
