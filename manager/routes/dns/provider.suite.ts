/** What every provider must do. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { freePort } from '../../../lib/testing/free-port.js';
import { toDnsRecordKey } from '../../../model/dns/records.js';
import { makeDnsZone } from '../../../proto/dns-objects.js';
import type { DnsAccessInput } from '../../../proto/gen/swarm/v1/DnsAccess.js';
import { createDnsConnector } from './connect.js';
import { buildTxtRecord, type DnsProvider } from './provider.js';
import { record } from './testing/fake-provider.js';

export const ZONE = 'example.com';
export const { signal } = new AbortController();

export const providerAt = (access: DnsAccessInput, name = ZONE): Promise<DnsProvider> =>
  createDnsConnector(new SystemClock())(makeDnsZone({ spec: { name, access } }).spec);

export interface Served {
  access: Required<Pick<DnsAccessInput, 'provider' | 'server' | 'secret'>>;
  wrongSecret: string;
  /** Asks the server itself. Returns the sorted values, without quotes. */
  lookUp: (name: string, type: string) => Promise<string[]> | string[];
}

/** `serve` starts a server for ZONE with "old CNAME elsewhere.example.net" and an MX record. */
export function providerSuite(name: string, serve: (t: TestContext) => Promise<Served>): void {
  test(`${name}: adds and removes single values, and a change may be repeated`, async (t) => {
    const { access, lookUp } = await serve(t);
    const provider = await providerAt(access);
    const challenge = `_acme-challenge.${ZONE}`;
    const [one, two] = [buildTxtRecord(challenge, 'one'), buildTxtRecord(challenge, 'two')];
    for (const value of [one, two, two]) await provider.change({ remove: [], add: [value] }, signal);
    assert.deepEqual(await lookUp(challenge, 'TXT'), ['one', 'two']);
    for (const value of [one, one]) await provider.change({ remove: [value], add: [] }, signal);
    assert.deepEqual(await lookUp(challenge, 'TXT'), ['two']);
  });

  test(`${name}: lists what it has written, replaces a CNAME in one change, and changes a TTL`, async (t) => {
    const { access, lookUp } = await serve(t);
    const provider = await providerAt(access);
    const listed = async () =>
      (await provider.list(signal))
        .filter((one) => one.name !== ZONE && one.name !== `ns.${ZONE}`)
        .map((one) => `${toDnsRecordKey(one)} ${one.ttl}`)
        .sort();
    assert.deepEqual(await listed(), [`old.${ZONE} CNAME elsewhere.example.net 60`]);
    const first = record(`old.${ZONE} A 192.0.2.1`);
    const others = [
      record(`*.${ZONE} A 0.1.2.3`),
      record(`old.${ZONE} AAAA 2001:db8::1`),
      buildTxtRecord(`_swarm-ts.old.${ZONE}`, `a "b" \\ ${'c'.repeat(600)}`),
    ];
    const remove = [record(`old.${ZONE} CNAME elsewhere.example.net`)];
    await provider.change({ remove, add: [first, ...others] }, signal);
    assert.deepEqual(await lookUp(`old.${ZONE}`, 'A'), ['192.0.2.1']);
    assert.deepEqual(await lookUp(`old.${ZONE}`, 'AAAA'), ['2001:db8::1']);
    const longer = { ...first, ttl: 120 };
    await provider.change({ remove: [first], add: [longer] }, signal);
    assert.deepEqual(await listed(), [longer, ...others].map((one) => `${toDnsRecordKey(one)} ${one.ttl}`).sort());
  });

  test(`${name}: tells a wrong credential from a server that is away, and repeats neither`, async (t) => {
    const { access, wrongSecret } = await serve(t);
    const secretive = (kind: string) => (error: Error & { kind?: string }) => {
      assert.equal(error.kind, kind, error.message);
      for (const part of [wrongSecret.slice(-12), '127.0.0.1']) assert.ok(!error.message.includes(part), error.message);
      return true;
    };
    await assert.rejects((await providerAt({ ...access, secret: wrongSecret })).list(signal), secretive('denied'));
    await assert.rejects((await providerAt(access, 'example.org')).list(signal), secretive('denied'));
    const server = access.server.replace(/(?<=127\.0\.0\.1:)\d+/, String(await freePort()));
    await assert.rejects((await providerAt({ ...access, server })).list(signal), secretive('unavailable'));
  });
}
