import assert from 'node:assert/strict';
import type { OutgoingHttpHeaders } from 'node:http';
import os from 'node:os';
import test from 'node:test';
import { Webhook } from 'standardwebhooks';
import { SimClock, SystemClock, type Clock } from '../../../lib/clock.js';
import { SeededRandom } from '../../../lib/random.js';
import { generateSigningSecret } from './kinds/webhook.js';
import { createChannelSender } from './send.js';
import { serverCertificate } from './testing/certificate.js';
import { HTTP_KINDS, mailStandIn, standIn } from './testing/stand-ins.js';
import { ChannelWorld } from './testing/world.js';
import type { AlertChannelSpec, ChannelMessage, DeliveryResult } from './types.js';
import { parseChannelUrl } from './url.js';

const SECRET = generateSigningSecret(new SeededRandom(1));
const TEXT = 'shop_web *fails* <!channel> & @everyone\n# [a](b) by ana@host';
const MESSAGE: ChannelMessage = {
  ...{ id: 'n1', incident_id: 'i1', swarm: 's1', kind: 'firing', rule: 'crash_loop', severity: 'critical' },
  ...{ labels: { service: 'shop_web' }, since: '2026-01-01T00:00:00.000Z', title: 'down\r\nBcc: x@example.com' },
  text: TEXT,
};
const SENT = { result: 'sent' };

function send(
  kind: AlertChannelSpec['kind'],
  url: string,
  { clock = new SimClock(), text = TEXT, ca = '' }: { clock?: Clock; text?: string; ca?: string } = {},
): Promise<DeliveryResult> {
  const channel = {
    ...parseChannelUrl(url, kind),
    name: kind,
    signing_secret: SECRET,
    ca_certificate: ca,
    deploy_stacks: [],
  };
  return createChannelSender(clock)(channel, { ...MESSAGE, text }, new AbortController().signal);
}
const whyOf = (outcome: DeliveryResult): string =>
  outcome.result === 'sent' ? 'sent' : `${outcome.result}: ${outcome.why}`;

test("send: users' text stays text", async (t) => {
  const bodyAt = async (kind: (typeof HTTP_KINDS)[number]): Promise<unknown> => {
    const receiver = await standIn(t, kind, new SimClock());
    assert.deepEqual(await send(kind, receiver.url), SENT);
    return receiver.taken[0]?.json;
  };
  assert.deepEqual(await bodyAt('slack'), {
    text: 'shop_web *fails* &lt;!channel&gt; &amp; @everyone\n# [a](b) by ana@host',
    ...{ mrkdwn: false, unfurl_links: false, unfurl_media: false },
  });
  assert.deepEqual(await bodyAt('discord'), {
    content: 'shop\\_web \\*fails\\* \\<!channel\\> & @everyone\n\\# \\[a\\](b) by ana@host',
    ...{ allowed_mentions: { parse: [] }, flags: 4 },
  });
  assert.deepEqual(await bodyAt('telegram'), {
    text: TEXT.replace('@everyone', '@\u2060everyone'),
    ...{ chat_id: '-7', link_preview_options: { is_disabled: true } },
  });
  assert.deepEqual(await bodyAt('ntfy'), {
    ...{ topic: 's3cret', title: 'down Bcc: x@example.com', message: TEXT },
    ...{ priority: 5, tags: ['rotating_light'] },
  });
});

test("send: a webhook's signature passes the standard's own library", async (t) => {
  const clock = new SystemClock(); // the library checks the age
  const receiver = await standIn(t, 'webhook', clock);
  await send('webhook', receiver.url, { clock, text: 'größer' });
  const { body, headers } = receiver.taken[0] ?? assert.fail();
  const verify = (secret: string) => new Webhook(secret).verify(body, headers as Record<string, string>);
  assert.match(JSON.stringify(verify(SECRET)), /"type":"alert.firing".*"service":"shop_web".*"text":"größer"/);
  assert.equal(headers['webhook-id'], 'n1');
  assert.throws(() => verify(generateSigningSecret(new SeededRandom(2))), /signature/);
});

test('send: a burst of the longest messages breaks no limit of any receiver', async (t) => {
  const world = new ChannelWorld();
  const running: Promise<DeliveryResult>[] = [];
  const receivers = await Promise.all(HTTP_KINDS.map((kind) => standIn(t, kind, world.clock)));
  for (const [at, kind] of HTTP_KINDS.entries()) {
    await world.add(kind, kind, receivers[at]?.url);
    world.receivers.set(kind, (...call) => {
      const attempt = createChannelSender(world.clock)(...call);
      running.push(attempt);
      return attempt;
    });
  }
  const texts = ['*', '&', ' @', '€'].map((piece) => piece.repeat(1_000 / piece.length));
  for (let at = 0; at < 32; at++) await world.notify(`n${at}`, { kind: 'resolved', text: texts[at % 4] ?? '' });
  const deliverer = world.lead();
  while (world.store.view.notices.size > 0) {
    await world.pass(running.length > 0 ? 0 : 500);
    await Promise.all(running.splice(0));
  }
  await deliverer.stop();
  assert.deepEqual(
    receivers.flatMap(({ refused }) => refused),
    [],
  );
  for (const [at, kind] of HTTP_KINDS.entries()) if (kind !== 'deadman') assert.equal(receivers[at]?.taken.length, 32);
});

test('send: an answer decides whether and when to try again, and its words are never passed on', async (t) => {
  const [receiver, other] = [await standIn(t, 'slack', new SimClock()), await standIn(t, 'slack', new SimClock())];
  const cases: [AlertChannelSpec['kind'], number, OutgoingHttpHeaders, string, string, number?][] = [
    ['webhook', 503, {}, 's3cret', 'failed'],
    ['webhook', 503, { 'retry-after': 'Thu, 01 Jan 2026 00:02:00 GMT' }, '', 'failed', 120_000],
    ['slack', 429, { 'retry-after': '30' }, '', 'failed', 30_000],
    ['discord', 429, {}, '{"message":"s3cret","retry_after": 1.5}', 'failed', 1_500],
    ['discord', 429, {}, '{"ok":false,"parameters":{"retry_after":7}}', 'failed', 7_000],
    ['webhook', 410, {}, '', 'gone'],
    ['webhook', 404, {}, '', 'refused'],
    ['discord', 404, {}, '', 'gone'],
    ['slack', 400, {}, 's3cret', 'refused'],
    ['slack', 307, { location: other.url }, '', 'refused'],
  ];
  for (const [kind, status, headers, body, result, after] of cases) {
    receiver.answer = (response) => response.writeHead(status, headers).end(body);
    const outcome = await send(kind, receiver.url);
    assert.match(whyOf(outcome), new RegExp(`^${result}: .*status ${status}`));
    assert.equal('after' in outcome ? outcome.after : undefined, after);
    assert.doesNotMatch(whyOf(outcome), /s3cret|127/);
  }
  assert.deepEqual(other.taken, []);
});

test('send: a ping that Healthchecks answers with "OK (not found)" has not arrived', async (t) => {
  const receiver = await standIn(t, 'deadman', new SimClock());
  receiver.answer = (response) => response.end('OK');
  assert.deepEqual(await send('deadman', receiver.url), SENT);
  receiver.answer = (response) => response.end('OK (not found)');
  assert.equal(whyOf(await send('deadman', receiver.url)), 'refused: the receiver does not know this URL');
});

test('send: a silent receiver is left after 15 seconds', async (t) => {
  const clock = new SimClock();
  const receiver = await standIn(t, 'webhook', clock);
  const closed = new Promise((resolve) => {
    receiver.answer = (response) => {
      response.on('close', resolve);
      void clock.advance(15_000);
    };
  });
  assert.equal(whyOf(await send('webhook', receiver.url, { clock })), 'failed: no answer within 15 seconds');
  await closed;
});

test('send: a certificate must be from a known or the named authority', async (t) => {
  const { ca, ...tls } = await serverCertificate('localhost');
  const { url } = await standIn(t, 'webhook', new SimClock(), tls);
  assert.match(whyOf(await send('webhook', url)), /--ca-file/);
  assert.match(whyOf(await send('webhook', url.replace('localhost', '127.0.0.1'), { ca })), /for another name/);
  assert.deepEqual(await send('webhook', url, { ca }), SENT);
});

const PEOPLE = '?from=swarm@example.com&to=ops+night@example.com,b@example.com';

test('send: a mail goes over TLS with its login, and its title cannot add a header', async (t) => {
  const { ca, ...tls } = await serverCertificate('localhost');
  const { port, lines, replies } = await mailStandIn(t, tls);
  const url = `smtps://me:s3cret%2F@localhost:${port}${PEOPLE}`;
  assert.match(whyOf(await send('email', url)), /^failed: .*--ca-file/);
  assert.deepEqual(await send('email', url, { ca }), SENT);
  assert.deepEqual(lines.filter((line) => /^(AUTH|RCPT|Subject|Bcc|References|Message-ID)/.test(line)).sort(), [
    `AUTH PLAIN ${Buffer.from('\0me\0s3cret/').toString('base64')}`,
    'Message-ID: <n1@s1.swarm.invalid>',
    'RCPT TO:<b@example.com>',
    'RCPT TO:<ops+night@example.com>',
    'References: <incident-i1@s1.swarm.invalid>',
    'Subject: down Bcc: x@example.com',
  ]);
  replies['RCPT'] = '451 later';
  assert.match(whyOf(await send('email', url, { ca })), /^failed: .*\(451\)$/);
  replies['AUTH'] = '535 s3cret is wrong';
  assert.equal(
    whyOf(await send('email', url, { ca })),
    'refused: the mail server does not accept the user and password (535)',
  );
});

test('send: a mail server without TLS gets nothing, unless the URL says tls=off', async (t) => {
  const { port, lines } = await mailStandIn(t);
  assert.match(whyOf(await send('email', `smtp://me:s3cret@127.0.0.1:${port}${PEOPLE}`)), /tls=off/);
  assert.doesNotMatch(lines.join(), /AUTH|MAIL/);
  assert.deepEqual(await send('email', `smtp://127.0.0.1:${port}${PEOPLE}&tls=off`), SENT);
});

test("send: a host without a full name greets the mail server with the sender's domain", async (t) => {
  const { port, lines } = await mailStandIn(t);
  for (const name of ['h1', 'localhost.localdomain', 'h1.example.net']) {
    t.mock.method(os, 'hostname', () => name);
    await send('email', `smtp://127.0.0.1:${port}?from=swarm@bücher.example&to=a@example.com&tls=off`);
  }
  assert.deepEqual(
    lines.filter((line) => line.startsWith('EHLO')),
    ['EHLO xn--bcher-kva.example', 'EHLO xn--bcher-kva.example', 'EHLO h1.example.net'],
  );
});
