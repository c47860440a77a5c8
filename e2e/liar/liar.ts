/**
 * Workers with a manipulated daemon. Each joins with a token, gets its addresses and reports one thing that cannot be
 * true. For each, prints a line of JSON with the false field and the error that ended its session. Arguments: a
 * manager's address, a worker's token, the id of an attachable network, and the id of another network.
 */
import { once } from 'node:events';
import type { ServiceError } from '@grpc/grpc-js';
import { SystemClock } from '../../lib/clock.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { forgedMessages } from '../../manager/testing/forged-messages.js';
import { requestInitialIdentity } from '../../node/identity/join.js';
import type { ManagerMessage } from '../../proto/gen/swarm/v1/ManagerMessage.js';
import { Dispatcher } from '../../proto/load.js';
import { connect } from '../../proto/rpc/client.js';
import { LiveIdentity } from '../../proto/rpc/identity.js';

const [addr = '', token = '', attachable = '', closed = ''] = process.argv.slice(2);
const clock = new SystemClock();

for (const [i, [field, lie]] of forgedMessages({ attachable, closed }).entries()) {
  const identity = await requestInitialIdentity({ remoteAddr: addr, token, availability: 'drain', clock });
  const client = connect(Dispatcher, { addr, identity: new LiveIdentity(identity) });
  const session = client.Session();
  const ended = once(session, 'error') as Promise<[ServiceError]>;
  const settled = new Promise<void>((resolve) => {
    session.on('data', ({ assignments }: ManagerMessage) => {
      const told = assignments?.networks?.update_networks ?? [];
      if (told.some(({ id, range }) => id === attachable && range !== '')) resolve();
    });
  });
  session.write({ hello: { description: { hostname: `liar-${i}`, feature_level: FEATURE_LEVEL } } });
  await Promise.race([settled, ended]);
  session.write(lie);
  const [error] = await ended;
  console.log(JSON.stringify({ host: `liar-${i}`, field, error: error.details }));
  client.close();
}
