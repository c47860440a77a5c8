/**
 * Run by transport-grpc.test.ts: a member that sends to "a" until it is killed. The parent process sends it the address
 * and identity.
 */
import { once } from 'node:events';
import { SystemClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { LiveIdentity, type Identity } from '../../proto/rpc/identity.js';
import { createTlsDialer } from '../../proto/rpc/transport.js';
import { GrpcRaftTransport } from '../transport-grpc.js';

const told = once(process, 'message');
process.send?.('ready');
const [{ identity, addr }] = (await told) as [{ identity: Identity; addr: string }];
const clock = new SystemClock();
const transport = new GrpcRaftTransport({
  id: identity.nodeId,
  group: () => 'g1',
  dialer: createTlsDialer(new LiveIdentity(identity), clock),
  advertiseAddr: '127.0.0.1:1',
  findStoredAddress: () => addr,
  onRefused: () => undefined,
  clock,
  random: new SystemRandom(),
  log: silentLog,
});
const talk = (): void => {
  transport.send([{ kind: 'heartbeat', from: identity.nodeId, to: 'a', term: 1, commit: 0 }]);
  clock.after(20, talk);
};
talk();
