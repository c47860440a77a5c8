/** The answers of a zone's name server. They may only be refused with a DnsFailure, and none passes as signed. */
import assert from 'node:assert/strict';
import { encode, type Answer } from 'dns-packet';
import { DnsFailure } from '../../../manager/routes/dns/provider.js';
import { toDnsRecord } from '../../../manager/routes/dns/providers/rfc2136.js';
import { TsigSession } from '../../../manager/routes/dns/tsig.js';
import { readMessage } from '../../../manager/routes/dns/wire.js';
import { pick, some, type Target } from '../inputs.js';

const name = 'shop.example.com';
const ANSWERS: readonly Answer[] = [
  { name, type: 'A', data: '192.0.2.1' },
  { name, type: 'AAAA', data: '2001:db8::1' },
  { name, type: 'CNAME', data: 'example.net' },
  { name, type: 'TXT', data: ['a', 'b'] },
  { name, type: 'MX', data: { exchange: name } },
];
const signatures = (): TsigSession => new TsigSession('hmac-sha256:swarm:c2VjcmV0');

export const zone: Target = {
  words: ['00', 'ff', 'ffff', '0001', 'c00c', 'c00e', '3f', '00fa00ff'].map((hex) => Buffer.from(hex, 'hex')),
  longBytes: 60_000,
  sample(random) {
    const answers = some(random, 6, () => pick(random, ANSWERS));
    return signatures().sign(encode({ type: 'response', questions: [{ name, type: 'SOA' }], answers }), 0);
  },
  check(input) {
    const checker = signatures();
    checker.sign(encode({}), 0);
    try {
      const message = readMessage(input);
      for (const answer of message.answers) toDnsRecord(answer, input);
      checker.verify(message);
    } catch (error) {
      if (!(error instanceof DnsFailure)) throw error;
    }
    assert.ok(!checker.isComplete);
  },
};
