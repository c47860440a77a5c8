import assert from 'node:assert/strict';
import test from 'node:test';
import { buildStandaloneProblem } from '../../../model/health/standalone-problem.js';
import { HEALTH_RULES } from '../../../model/health/rules.js';
import type { NodeUsageSummary } from '../../protocol/nodes.js';
import type { NodeSummary, ClusterSummaryUpdate } from '../../protocol/picture.js';
import type { RouteSummary } from '../../protocol/routes.js';
import { applySummaryUpdate, type ReportedProblemGroup } from '../link/cluster.js';
import { computeNodeLoads, getLoadTone } from '../nodes/load.js';
import { needsAttention, getRouteStatus, listRouteProblemGroups } from '../routes/route-status.js';
import { RULE_LABELS } from './object-status.js';

const NODE = { id: 'n1', name: 'h1', isUp: true, cpus: 2, memory: 100 } as NodeSummary;

const trouble = (rule: string, labels: Record<string, string>): ReportedProblemGroup => ({
  ...buildStandaloneProblem(rule, rule, ''),
  problems: [{ rule, labels, text: rule, detail: '' }],
});

function find(...troubles: ReportedProblemGroup[]): void {
  applySummaryUpdate({
    nodes: { put: [NODE], remove: [] },
    health: { troubles } as NonNullable<ClusterSummaryUpdate['health']>,
  });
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
  service,
  target,
  certificate: null,
});

test('standing: each rule has its word', () => {
  const codes = Object.values(HEALTH_RULES).flatMap((rules) => rules.map(({ code }) => code));
  assert.deepEqual(
    codes.filter((code) => !(code in RULE_LABELS)),
    [],
  );
});

test('standing: a route whose requests fail needs attention, although all its tasks serve', () => {
  find(trouble('site_certificate_expired', { service: 'web' }), trouble('most_requests_fail', { service: 'web' }));
  assert.deepEqual(getRouteStatus(route('web')), { tone: 'bad', word: 'Requests fail' });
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
    listRouteProblemGroups({ routes: [route('web'), route('web')], proxies }).map(({ title }) => title),
    ['crash_loop', 'node_down'],
  );
});

test('standing: a bar that is nearly full has a colour, that of its problem if there is one', () => {
  find(trouble('disk_full', { node: 'h1' }));
  const use = {
    cpu: { used: 1.98 },
    memory: { used: 50, total: 100 },
    disk: { used: 10, total: 10 },
  } as NodeUsageSummary;
  assert.deepEqual(Object.values(computeNodeLoads(NODE, use)).map(getLoadTone), ['warn', 'idle', 'bad']);
});
