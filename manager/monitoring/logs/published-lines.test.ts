import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { SeededRandom } from '../../../lib/random.js';
import type { LogPublication } from '../../../proto/gen/swarm/v1/LogPublication.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import { makeTask } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import { PublishedLineReader } from './published-lines.js';

test('published lines: an agent that answers at the moment at which the reader leaves gets an answer too', async () => {
  const sent: ManagerMessageInput[] = [];
  const agents = { sendTo: (_: string, message: ManagerMessageInput) => sent.push(message) > 0 };
  const lines = new PublishedLineReader({
    store: await storeWith(new SimClock(), []),
    random: new SeededRandom(1),
    agents,
  });
  const options = { follow: true, tail: -1, since: '', stdout: true, stderr: true };
  const reader = new AbortController();
  const gone = new Error('the reader has left');
  const parts = lines.read(makeTask({ id: 't', node_id: 'n1' }), options, reader.signal);
  const left = assert.rejects(parts.next(), /the reader has left/);
  const id = must(sent[0]?.log_request?.subscription_id, 'a request');
  const publication: LogPublication = {
    ...{ lines: [], ended_task_ids: [], err: '' },
    get subscription_id() {
      reader.abort(gone);
      return id;
    },
  };
  const stream = (async function* () {
    yield await Promise.resolve(publication);
  })();
  await assert.rejects(lines.publish('n1', stream), gone);
  await left;
});
