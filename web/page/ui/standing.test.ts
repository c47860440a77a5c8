import assert from 'node:assert/strict';
import test from 'node:test';
import { loneTrouble } from '../../../model/health/lone-trouble.js';
import { RULES } from '../../../model/health/rules.js';
import type { NodeUse } from '../../protocol/nodes.js';
import type { NodeSummary, PictureChange } from '../../protocol/picture.js';
import type { RouteSummary } from '../../protocol/routes.js';
import { applyChange, type Trouble } from '../link/cluster.js';
import { loadsOf, toneOfLoad } from '../nodes/load.js';
import { needsAttention, standingOfRoute, troublesOfRoutes } from '../routes/standing.js';
import { WORDS_OF_RULES } from './standing.js';

const NODE = { id: 'n1', name: 'h1', isUp: true, cpus: 2, memory: 100 } as NodeSummary;

const trouble = (rule: string, labels: Record<string, string>): Trouble => ({
  ...loneTrouble(rule, rule, ''),
  problems: [{ rule, labels, text: rule, detail: '' }],
});

function find(...troubles: Trouble[]): void {
  applyChange({ nodes: { put: [NODE], remove: [] }, health: { troubles } as NonNullable<PictureChange['health']> });
}

const route = (
  service: string,
  target: RouteSummary['target'] = { port: 80, serving: 2, wanted: 2 },
): RouteSummary => ({
  name: `${service}.test`,
  url: '',
  rules: [],
  isInMaintenance: false,
  closed: '',
  closedOn: [],
  service,
  target,
  certificate: null,
});

test('standing: each rule has its word', () => {
  const codes = Object.values(RULES).flatMap((rules) => rules.map(({ code }) => code));
  assert.deepEqual(
    codes.filter((code) => !(code in WORDS_OF_RULES)),
    [],
  );
});

test('standing: a route whose requests fail needs attention, although all its tasks serve', () => {
  find(trouble('site_certificate_expired', { service: 'web' }), trouble('most_requests_fail', { service: 'web' }));
  assert.deepEqual(standingOfRoute(route('web')), { tone: 'bad', word: 'Requests fail' });
  const routes = [route('web'), route('web', { redirect: 'https://web.test' }), route('blog')];
  assert.deepEqual(routes.map(needsAttention), [true, false, false]);
});

test('standing: the routes have the problems of their services and proxies, and no others', () => {
  find(
    trouble('disk_full', { node: 'h1' }),
    trouble('node_down', { node: 'h1' }),
    trouble('crash_loop', { service: 'web' }),
    trouble('crash_loop', { service: 'worker' }),
  );
  const proxies = [{ nodeId: 'n1', address: '', state: 'absent' as const, why: '', image: '' }];
  assert.deepEqual(
    troublesOfRoutes({ routes: [route('web'), route('web')], proxies }).map(({ title }) => title),
    ['crash_loop', 'node_down'],
  );
});

test('standing: a bar that is nearly full has a colour, that of its problem if there is one', () => {
  find(trouble('disk_full', { node: 'h1' }));
  const use = { cpu: { used: 1.98 }, memory: { used: 50, total: 100 }, disk: { used: 10, total: 10 } } as NodeUse;
  assert.deepEqual(Object.values(loadsOf(NODE, use)).map(toneOfLoad), ['warn', 'idle', 'bad']);
});
