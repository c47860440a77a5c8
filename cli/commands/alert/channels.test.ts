/** The commands against a real manager, and stand-ins for the receivers. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { createLog } from '../../../lib/log.js';
import { standIn } from '../../../manager/monitoring/channels/testing/stand-ins.js';
import { startCluster } from '../../../manager/testing/managers.js';
import { unary } from '../../../proto/rpc/client.js';
import type { Io } from '../../app.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

const clock = new SystemClock();
const METHODS = ['AddAlertChannel', 'ListAlertChannels', 'TestAlertChannel', 'RemoveAlertChannel'] as const;

async function open(t: TestContext) {
  const shown: string[] = [];
  const [host = assert.fail()] = await startCluster(
    t,
    ['a'],
    createLog('trace', { write: (line) => shown.push(line) }),
  );
  const forward = (method: (typeof METHODS)[number]) => async (request: object) => {
    const answer = await unary(host.control, method, request);
    shown.push(JSON.stringify(answer));
    return answer;
  };
  const fake = await FakeSwarm.start(Object.fromEntries(METHODS.map((method) => [method, forward(method)])));
  t.after(() => fake.stop());
  const alert = async (args: string[], io: Partial<Io> = {}) => {
    const result = await fake.swarm(['alert', ...args], { clock, ...io });
    shown.push(result.out, result.err);
    return result;
  };
  return { alert, shown };
}

test('alert: a channel is added after its test, stops when it is gone, and never shows its URL', async (t) => {
  const { alert, shown } = await open(t);
  const receiver = await standIn(t, 'webhook', clock);
  receiver.answer = (response) => response.writeHead(403).end('s3cret');
  assert.match((await alert(['add', receiver.url])).err, /status 403 .* No channel was added/);
  assert.match((await alert(['ls'])).err, /Nobody gets alerts/);

  receiver.answer = undefined;
  const { out } = await alert(['add'], { readSecret: () => Promise.resolve(`${receiver.url}\r\n`) });
  const [, secret = ''] = /^webhook\n(whsec_\S{44})\n$/.exec(out) ?? assert.fail(out);
  assert.equal(receiver.taken[0]?.json['type'], 'alert.test');
  assert.match((await alert(['add', receiver.url])).err, /channel webhook already has this URL/);
  const readFile = (path: string): string => `${path === 'url' ? `${receiver.url}2` : secret}\n`;
  assert.equal((await alert(['add', '--url-file', 'url', '--secret-file', 'key'], { readFile })).out, 'webhook-2\n');
  assert.equal((await alert(['rm', 'webhook-2'])).code, 0);

  receiver.answer = (response) => response.writeHead(410).end();
  assert.equal((await alert(['test'])).code, 1);
  const stopped = await alert(['ls']);
  assert.match(stopped.out, /\nwebhook +webhook +stopped .* ago +0 +0 +.*status 410.*\n$/);
  assert.match(stopped.err, /until "swarm alert test webhook" succeeds/);
  receiver.answer = undefined;
  assert.equal((await alert(['test', 'webhook'])).out, 'webhook: delivered\n');
  assert.equal((await alert(['ls', '--format', '{{.State}} {{.Error}}'])).out, 'ok \n');

  assert.doesNotMatch(shown.join(), /s3cret/);
  assert.equal(shown.filter((text) => text.includes(secret)).length, 2, 'in one answer, which the command prints');
});

test('alert add --deploys: the channel is none for alerts, and its URL can be one too', async (t) => {
  const { alert } = await open(t);
  const { url } = await standIn(t, 'webhook', clock);
  assert.match((await alert(['add', url, '--deploys', 'shop,blog'])).err, /now gets the deploys of shop, blog/);
  const { out, err } = await alert(['ls']);
  assert.match(out, /DEPLOYS OF.*\nwebhook +webhook +shop, blog +ok/);
  assert.match(err, /Nobody gets alerts/);
  assert.match((await alert(['add', url, '--deploys', 'blog'])).err, /already has this URL/);
  assert.match((await alert(['add', url])).err, /now gets alerts/);
});

test('alert add: bad input is refused before anything is sent', async (t) => {
  const { alert } = await open(t);
  const { url, taken } = await standIn(t, 'webhook', clock);
  const cases: [string[], RegExp][] = [
    [[], /the URL is empty/],
    [[url, '--url-file', 'f'], /either a URL or --url-file/],
    [[url, '--name', 'a b'], /invalid name of an alert channel/],
    [[url, '--secret-file', 'f'], /"whsec_" followed by/],
    [[url, '--kind', 'slack', '--secret-file', 'f'], /only a webhook has a signing secret/],
    [[url, '--ca-file', 'f'], /certificate in PEM format/],
    [[url, '--deploys', 'a b'], /invalid stack name/],
    [[url, '--kind', 'alertmanager', '--deploys', 'shop'], /cannot take deploys/],
  ];
  for (const [args, why] of cases) assert.match((await alert(['add', ...args], { readFile: () => 'text' })).err, why);
  assert.deepEqual(taken, []);
});
