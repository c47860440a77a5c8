import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { silentLog, type Log } from '../../../lib/log.js';
import { ObservableValue } from '../../../raft/observable.js';
import { logLeaderOutages } from './leaderless.js';

test('no leader: the log reports it once with the reason, and reports the next leader; an election is not reported', async () => {
  const leader = new ObservableValue<string | undefined>('a');
  const lines: string[] = [];
  const note = (_: unknown, text: string): void => void lines.push(text);
  const log = Object.assign(Object.create(silentLog) as Log, { error: note, info: note });
  let answer: Error | undefined = swarmError('RAFT_NO_QUORUM', { seconds: 4 });
  const barrier = () => (answer ? Promise.reject(answer) : Promise.resolve());
  const cancel = logLeaderOutages({ group: { onLeader: (listener) => leader.subscribe(listener) }, barrier, log });
  const set = async (now: string | undefined): Promise<void> => {
    leader.set(now);
    await new Promise(setImmediate);
  };
  await set(undefined);
  assert.deepEqual(lines.splice(0), ['no leader after 4 s: a majority of the managers must be reachable']);
  await set('b');
  assert.deepEqual(lines.splice(0), ['the swarm has a leader again']);

  answer = undefined;
  await set(undefined);
  await set('a');
  answer = swarmError('RAFT_STOPPED', {});
  await set(undefined);
  assert.deepEqual(lines, []);
  cancel();
});
