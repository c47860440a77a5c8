import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../../lib/assert.js';
import { SimClock } from '../../../../lib/clock.js';
import { generateId } from '../../../../lib/id.js';
import { SeededRandom } from '../../../../lib/random.js';
import { RecordUnpacker } from '../../../../proto/packed-records.js';
import { decoded, newNode, web } from '../../../testing/dispatcher.js';
import { apply, emptyRecords, inNetwork, network } from '../../../testing/networks.js';
import { storeWith } from '../../../testing/store.js';
import { encodeAssignments, splitAssignments } from '../assignment-messages.js';
import { NodeNetworkCursor, computeNodeRecords } from './node-networks.js';
import { SharedPackingDictionary, SessionPacker } from './packing.js';
import { NetworkProjection } from './projection.js';

const NOTHING = {
  ...{ update_tasks: [], remove_task_ids: [] },
  ...{ update_secrets: [], remove_secret_ids: [], update_configs: [], remove_config_ids: [] },
};

/** Starts tasks on four nodes, which read at different times. Returns the bytes that they were sent. */
async function bytesSent(packing: SharedPackingDictionary | undefined, bytesMax?: number): Promise<number> {
  const random = new SeededRandom(1);
  const ids = Array.from({ length: 4 }, () => generateId(random));
  const store = await storeWith(new SimClock(), [web, network('7', 7), ...ids.map((id) => newNode(id))]);
  const projection = new NetworkProjection(store.view);
  store.watch((commit) => projection.applyCommit(commit));
  const nodes = ids.map((id) => {
    const sent = new NodeNetworkCursor(projection, id, 's');
    sent.packer = packing && new SessionPacker(packing);
    return { id, sent, unpacker: new RecordUnpacker(), has: emptyRecords() };
  });
  let bytes = 0;
  for (let slot = 1; slot <= 60; slot++) {
    const id = slot % 20 === 0 ? `unusual${slot}` : generateId(random);
    const nodeId = must(ids[slot % ids.length], 'a node');
    await store.update(() => [inNetwork(id, nodeId, 'running', [`10.0.7.${slot + 1}`], 'web', [], slot)]);
    for (const node of nodes.filter(() => random.int(4) === 0)) {
      node.sent.markStale();
      for (const message of splitAssignments('increment', { ...NOTHING, networks: node.sent.takeDelta() }, bytesMax)) {
        const encoded = encodeAssignments(message, 1);
        const { networks, packed_records } = must(decoded(encoded).assignments, 'assignments');
        const changes = must(networks, 'changes of networks');
        node.unpacker.unpack(packed_records, changes);
        apply(node.has, changes);
        bytes += encoded.length;
      }
      assert.deepEqual(node.has, computeNodeRecords(projection, node.id));
    }
  }
  return bytes;
}

test('an agent has the same records whether they are packed or not, from fewer bytes', async () => {
  const [plain, packed] = [await bytesSent(undefined), await bytesSent(new SharedPackingDictionary())];
  assert.ok(packed < 0.7 * plain, `${packed} of ${plain} bytes`);
});

test('it has them also if the words are numbered again and again, or come in an earlier message', async () => {
  await bytesSent(new SharedPackingDictionary(3));
  await bytesSent(new SharedPackingDictionary(3), 50);
  await bytesSent(new SharedPackingDictionary(), 50);
});

test('sessions share the bytes of records, and get them in one piece', async () => {
  const random = new SeededRandom(1);
  const [home, ...readers] = [generateId(random), generateId(random), generateId(random)];
  const addTask = (nodeId: string, slot: number) =>
    inNetwork(generateId(random), nodeId, 'running', [`10.0.7.${slot + 1}`], 'web', [], slot);
  const nodes = [home, ...readers];
  const store = await storeWith(new SimClock(), [web, network('7', 7), ...nodes.map((id) => newNode(id))]);
  await store.update(() => nodes.map((id, at) => addTask(id, at + 1)));
  const [projection, packing] = [new NetworkProjection(store.view), new SharedPackingDictionary()];
  store.watch((commit) => projection.applyCommit(commit));
  const sessions = readers.map((id) => new NodeNetworkCursor(projection, id, 's'));
  for (const session of sessions) {
    session.packer = new SessionPacker(packing);
    session.takeDelta();
  }
  await store.update(() => Array.from({ length: 20 }, (_, at) => addTask(home, at + 4)));
  const [one = [], other = []] = sessions.map((session) => session.takeDelta().packed);
  assert.deepEqual([one.length, other], [1, one]);
  assert.equal(one[0]?.buffer, other[0]?.buffer);
});
