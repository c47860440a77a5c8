/** Nothing here connects or looks up a name. */
import assert from 'node:assert/strict';
import { isIP } from 'node:net';
import test from 'node:test';
import { createCheckedLookup } from './addresses.js';
import { parseChannelUrl } from './url.js';

const MAIL = 'localhost?from=a@example.com&to=b+c@example.com,d@example.com';

test('url: its kind comes from the flag, its prefix or its shape', () => {
  const cases = [
    ['http://ntfy.localhost/topic', '', 'ntfy'],
    [' NTFY+HTTP://localhost/base/topic/\r\n', '', 'ntfy'],
    ['http://localhost/hook', 'Slack', 'slack'],
    ['dead-man+http://localhost/ping', 'deadman', 'deadman'],
    ['http://localhost/api/push/token', '', 'deadman'],
    ['http://localhost:9093/api/v2/alerts', '', 'alertmanager'],
    [`smtps://me%40example.com:p+w@${MAIL}`, '', 'email'],
    ['http://localhost/a+b', '', 'webhook'],
  ];
  for (const [url = '', flag = '', kind] of cases) assert.equal(parseChannelUrl(url, flag).kind, kind, url);
});

test('url: a refusal names the cause, and no part of the URL', () => {
  const cases: [string, string, RegExp][] = [
    ['localhost/s3cret', '', /write it as https:/],
    ['ftp://localhost/s3cret', '', /for webhook, it must begin with https:\/\/ or http:/],
    ['http://localhost/s3cret\nhttp://localhost/', '', /more than one line/],
    [`http://localhost/s3cret${'x'.repeat(3_000)}`, '', /longer than 2048 bytes/],
    ['http://localhost/s3cret', 'pager', /one of ntfy, slack/],
    ['ntfy+http://localhost/s3cret', 'slack', /begins with ntfy\+, but the kind is slack/],
    ['ntfy+http://localhost/s3cret.x', '', /must end with a topic/],
    ['telegram+http://localhost/bots3cret', '', /chat_id=ID/],
    [`smtp://me:s3cret#@${MAIL}`, '', /%23/],
    [`smtp://me:s3cret%@${MAIL}`, '', /%25/],
    [`smtp://me:s3cret/@${MAIL}`, '', /%2F/],
    [`smtp://me:s3cret@${MAIL}&tls=off`, '', /password would be sent in plain text/],
    [`smtp://${MAIL}&s3cret=1`, '', /use only from, to, tls/],
    [`smtp://${MAIL}%0D%0ABcc:s3cret@example.com`, '', /from=ADDRESS/],
    ['smtp://localhost?from=s3cret@example.com', '', /in quotes/],
  ];
  for (const [url, flag, why] of cases) {
    const isRight = ({ message }: Error): boolean => why.test(message) && !message.includes('s3cret');
    assert.throws(() => parseChannelUrl(url, flag), isRight, url);
  }
});

test('addresses: private ones are allowed, and a name with any link-local one is not', async () => {
  const isAllowed = async (...addresses: string[]): Promise<boolean> => {
    const resolved = addresses.map((address) => ({ address, family: isIP(address) }));
    return (await createCheckedLookup(new URL('http://localhost'), () => Promise.resolve(resolved))) !== undefined;
  };
  assert.ok(await isAllowed('10.0.0.1', '127.0.0.1', '169.253.0.1', 'fd00::1', '::ffff:10.0.0.1'));
  for (const address of ['169.254.0.7', 'fe80::7', 'febf::7%eth0', '::ffff:169.254.0.7', '::ffff:a9fe:7'])
    assert.equal(await isAllowed('10.0.0.1', address), false, address);
});
