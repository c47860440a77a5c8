import assert from 'node:assert/strict';
import test from 'node:test';
import { makeRoute } from '../../proto/objects.js';
import { findRouteProblem } from './check.js';
import { renderMaintenancePage } from './maintenance.js';
import { mergeRoutes } from './service-routes.js';
import { formatRoute, parseRoute, parseRoutes } from './syntax.js';

test('route rules: all ways to write them have one normal form', () => {
  const normal = 'a.test:80/x,allow=10.0.0.0/8,192.0.2.7/32,fd00::1/128,users=team,rate=10/m,strip=true,retry=true';
  for (const text of [
    normal,
    'a.test:80/x,retry=yes,strip=ON,rate=10r/m,users=team,allow=10.0.0.0/8,allow=192.0.2.7,FD00:0::1',
    'a.test:80/x, allow=10.0.0.0/8 192.0.2.7 192.0.2.7, fd00::1, rate=10 / Minute, users=team, strip=y, retry=true',
  ])
    assert.equal(formatRoute(parseRoute(text)), normal);
  assert.deepEqual(parseRoutes(`${normal} b.test:80`).map(formatRoute), [normal, 'b.test:80']);
});

test('route rules: a rule that is empty or unclear is refused', () => {
  for (const [rest, why] of [
    ['allow=', /"allow" is empty/],
    ['users= ', /"users" is empty/],
    ['rate=', /"rate" is empty/],
    ['allow=office', /"office" is neither an address/],
    ['allow=10.0.0.5/8', /leave out "\/8", or write 10\.0\.0\.0\/8/],
    ['allow=10.0.0.0/8,strip', /write "strip=true"/],
    ['users=alice:hunter2', /"users" is the name of a secret/],
    ['rate=10', /such as 10\/s/],
    ['rate=0/s', /such as 10\/s/],
    ['strip=true', /but it has none/],
    ['redirect=b.test,users=team', /a redirect reaches no task/],
  ] as const)
    assert.throws(() => parseRoute(`a.test,${rest}`), why);
  for (const odd of [{ allow: ['10.0.0.0/8 }\n'] }, { rate: { requests: 1, seconds: 7 } }, { users: {} }])
    assert.ok(findRouteProblem(makeRoute({ ...parseRoute('a.test:80'), ...odd })));
});

test('route rules: the label keeps the version of its secret that a deploy has chosen', () => {
  const label = 'a.test:80,users=team';
  const users = { secret_id: 'id2', secret_name: 'team.v2' };
  const stored = mergeRoutes([], label, []).map((route) => ({ ...route, users }));
  assert.deepEqual(mergeRoutes(stored, label, []), stored);
  assert.deepEqual(mergeRoutes(stored, 'a.test:80,users=other', [])[0]?.users, { secret_id: '', secret_name: 'other' });
});

test('maintenance: a message is text, not HTML', () => {
  assert.match(renderMaintenancePage('<b>Q&A'), />&#60;b&#62;Q&#38;A<\/p>/);
});
