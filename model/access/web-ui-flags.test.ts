import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { formatAddr } from '../../proto/rpc/address.js';
import { parseWebUiFlags, getWebUiPublicAddress, type WebUiFlags } from './web-ui-flags.js';

test('page flags: links get the first name, and the port of HTTPS behind a proxy', () => {
  const at = (flags: WebUiFlags): string => formatAddr(getWebUiPublicAddress(must(parseWebUiFlags(flags), 'settings')));
  assert.equal(parseWebUiFlags({}), undefined);
  assert.equal(at({ ui: '0.0.0.0:2443' }), ':2443');
  assert.equal(at({ ui: '10.0.0.1:1' }), '10.0.0.1:1');
  assert.equal(at({ ui: ':2443', uiName: 'a.test,b.test' }), 'a.test:2443');
  assert.equal(at({ ui: ':2443', uiName: 'a.test', uiProxy: '10.0.0.0/8, ::1' }), 'a.test:443');
});

test('page flags: those that contradict each other, or would serve everybody without TLS, are refused', () => {
  const proxied = { ui: ':1', uiName: 'a.test' };
  const refused: [WebUiFlags, RegExp][] = [
    [{ uiName: 'a.test' }, /no effect without --ui/],
    [{ ui: '2443' }, /ADDRESS:PORT/],
    [{ ui: ':1', uiName: '*.a.test' }, /--ui-name/],
    [{ ui: ':1', uiCert: 'c' }, /needs --ui-key/],
    [{ ui: ':1', uiKey: 'k' }, /needs --ui-cert/],
    [{ ui: ':1', uiProxy: '10.0.0.1' }, /needs --ui-name/],
    [{ ...proxied, uiProxy: '10.0.0.1', uiKey: 'k' }, /leave out --ui-cert/],
  ];
  for (const uiProxy of ['', 'proxy', '0.0.0.0/0', '10.0.0.1/33']) refused.push([{ ...proxied, uiProxy }, /subnet/]);
  for (const [flags, message] of refused) assert.throws(() => parseWebUiFlags(flags), { message });
});
