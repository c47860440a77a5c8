/** What users are told about certificates: by the rules of alerts, the timeline and the metrics. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DAY, HOUR, MINUTE, SECOND } from '../../../lib/clock.js';
import { renderMetrics, createMetricPrinters } from '../../../lib/metrics.js';
import { runToCompletion } from '../../../lib/slices.js';
import { NO_SAMPLES } from '../../../model/health/problem.js';
import { buildHealthReport } from '../../../model/health/report.js';
import { computeAlertTimes } from '../../../model/health/times.js';
import { describeEntry } from '../../../model/timeline/sentences.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import { makeSecret, makeService } from '../../../proto/objects.js';
import { CERTIFICATE_METRICS } from '../../metrics/certificates.js';
import { deriveCommitEntries } from '../../monitoring/timeline/derive/commit.js';
import { getPositionAfterCommit } from '../../monitoring/timeline/keys.js';
import { AuthorityFailure } from './authority.js';
import { ownCertificate } from './testing/own-certificate.js';
import { World } from './testing/world.js';

const SHOP = 'shop.example.com';

/** Returns the lines of each trouble. */
function troublesIn({ store: { view }, clock }: World): string[][] {
  const { troubles } = runToCompletion(
    buildHealthReport({ view, now: clock.now(), times: computeAlertTimes(undefined), samples: NO_SAMPLES }),
  );
  return troubles
    .map(({ problems }) => problems.filter(({ rule }) => rule.startsWith('site_')))
    .map((problems) => problems.map(({ text, detail }) => `${text} (${detail})`))
    .filter((lines) => lines.length > 0);
}

async function metricsIn({ store: { view }, clock }: World): Promise<number[]> {
  const text = await renderMetrics(createMetricPrinters(CERTIFICATE_METRICS, { view, now: clock.now() }));
  return Array.from(text.matchAll(/^swarm_site.*host="shop.example.com".* (\d+)$/gm), ([, value]) => Number(value));
}

test('warnings: a renewal that fails is overdue long before the end, and all of it is in the timeline', async () => {
  const w = await World.create();
  const entries: TimelineEntry[] = [];
  w.store.watch((commit) => {
    entries.push(
      ...deriveCommitEntries(commit, {
        view: w.store.view,
        position: getPositionAfterCommit(commit.index, undefined),
        now: 0,
      }),
    );
  });
  await w.route(SHOP);
  await w.pass(2 * SECOND);
  const end = Date.parse(w.report(SHOP).not_after) / 1000;
  w.authority.intercept = (call) => {
    if (call === 'placeOrder') throw new AuthorityFailure('postponed', 'not now');
  };
  await w.changeLeader(62 * DAY);
  await w.pass();
  assert.deepEqual([troublesIn(w), await metricsIn(w)], [[], [end, 0]]);
  w.clock.adjust(DAY);
  assert.deepEqual(troublesIn(w), [[`the certificate of ${SHOP} is overdue. It expires in 27 days (not now)`]]);
  assert.deepEqual(await metricsIn(w), [end, 1]);
  w.clock.adjust(27 * DAY);
  assert.deepEqual(troublesIn(w), [[`the certificate of ${SHOP} has expired. Browsers refuse the site (not now)`]]);
  w.authority.failOnce('placeOrder', new AuthorityFailure('unavailable', 'it is down'));
  await w.pass(2 * MINUTE);
  assert.deepEqual(troublesIn(w), []);
  assert.deepEqual(entries.filter(({ type }) => /^(certificate|issuer)/.test(type)).map(describeEntry), [
    `${SHOP} got a certificate from ca.test, valid until 2026-03-31`,
    `the order of a certificate for ${SHOP} failed: not now`,
    'no certificate could be ordered from ca.test: it is down',
    `${SHOP} got a new certificate from ca.test, valid until 2026-06-29`,
  ]);
  assert.doesNotMatch(JSON.stringify(entries) + w.logged, /PRIVATE KEY/);
});

test('warnings: names without a certificate are told after a while, and together if they have one cause', async () => {
  const w = await World.create();
  w.authority.failOnce('register', new AuthorityFailure('unavailable', 'it is down', w.clock.now() + HOUR));
  await w.route(SHOP);
  const blog = makeService({ id: 'blog', spec: { name: 'blog', routes: [{ host: 'blog.example.com', port: 80 }] } });
  await w.store.update(() => [{ action: 'create', kind: 'service', object: blog }]);
  await w.pass(MINUTE);
  assert.deepEqual([troublesIn(w), await metricsIn(w)], [[], [0, 0]]);
  await w.pass(2 * MINUTE);
  const missing = (host: string): string =>
    `there is no certificate for ${host}. Visitors cannot use HTTPS (it is down)`;
  assert.deepEqual(troublesIn(w), [[missing(SHOP), missing('blog.example.com')]]);
});

test("warnings: a user's own certificate is overdue 21 days before its end", async () => {
  const w = await World.create();
  const { leaf, key } = await ownCertificate([SHOP], w.clock.now(), 365 * DAY);
  const secret = makeSecret({ id: 's', spec: { name: 'shop-pem', data: Buffer.from(leaf + key) } });
  await w.store.update(() => [{ action: 'create', kind: 'secret', object: secret }]);
  await w.route({ host: SHOP, tls: 'secret', secret_id: 's', secret_name: 'shop-pem' });
  w.clock.adjust(343 * DAY);
  assert.deepEqual([troublesIn(w), w.report(SHOP).issuer], [[], 'Example, Inc.']);
  w.clock.adjust(DAY);
  const why = 'nothing renews the secret shop-pem: deploy a new certificate';
  assert.deepEqual(troublesIn(w), [[`the certificate of ${SHOP} is overdue. It expires in 21 days (${why})`]]);
  assert.equal((await metricsIn(w))[1], 1);
});
