import assert from 'node:assert/strict';
import test from 'node:test';
import { HOUR, SECOND } from '../../lib/clock.js';
import { assertEvery } from '../../lib/testing/every.js';
import { makeStackFollow } from '../../proto/follow-objects.js';
import { SshSockets } from './ssh-sockets.js';

test('the stacks of one server all renew their connections, but never six in 30 s', () => {
  const sockets = new SshSockets();
  const follows = Array.from({ length: 20 }, (_, at) =>
    makeStackFollow({ id: `s${at}`, spec: { url: `git@a.example:${at}` } }),
  );
  const known = new Set(follows.map((follow) => sockets.choose(follow, 0)));
  const logins: { id: string; at: number }[] = [];
  for (let at = 0; at < HOUR; at += 5 * SECOND)
    for (const follow of follows)
      if (known.size < known.add(sockets.choose(follow, at)).size) logins.push({ id: follow.id, at });
  assertEvery(logins, ({ at }) => logins.filter((other) => other.at >= at && other.at <= at + 30 * SECOND).length < 6);
  assert.equal(new Set(logins.map(({ id }) => id)).size, follows.length);
});
