import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import protobuf from 'protobufjs/light.js';
import { blanks } from './gen/blanks.js';
import { schema } from './gen/schema.js';
import type { Cluster, ClusterInput } from './gen/swarm/v1/Cluster.js';
import type { ServiceSpec, ServiceSpecInput } from './gen/swarm/v1/ServiceSpec.js';
import { getCodec } from './messages.js';
import { anyMessage } from './testing/arbitrary.js';

const SEED = 21;

function newRoot(): protobuf.Root {
  const root = new protobuf.Root();
  for (const [name, json] of Object.entries(schema)) root.define('swarm.v1', { [name]: JSON.parse(json) as object });
  return root;
}

/**
 * protobufjs reads and writes the same schema on its own. Earlier versions used it, and their logs must stay readable.
 */
const root = newRoot();

test('protobufjs reads what we write, and we read what it writes', async () => {
  for (const name of Object.keys(blanks)) {
    const type = root.lookupType(`swarm.v1.${name}`);
    const read = (bytes: Uint8Array) =>
      type.toObject(type.decode(bytes), { longs: Number, enums: String, defaults: true });
    const check = (input: object): void => {
      const theirs = type.encode(type.fromObject(input)).finish();
      const expected = read(theirs);
      const ours = getCodec(name);
      assert.deepEqual(read(ours.encode(input)), expected);
      assert.deepEqual(ours.decode(theirs), expected);
      assert.deepEqual(ours.canonical(input), expected);
      // Scripts may read our output line by line.
      assert.equal(JSON.stringify(ours.canonical(input)), JSON.stringify(expected));
    };
    await fc.assert(fc.property(anyMessage(name), check), { seed: SEED, numRuns: 10 });
  }
});

test('unusual keys and invalid characters of users are read as they will be stored', () => {
  const specs = getCodec<ServiceSpecInput, ServiceSpec>('ServiceSpec');
  const text = '{"__proto__": "a", "": "b", "half \\ud800": "\\udc00 a character"}';
  const labels = JSON.parse(text) as Record<string, string>;
  const spec = specs.canonical({ labels });
  assert.deepEqual(Object.entries(spec.labels), [
    ['__proto__', 'a'],
    ['', 'b'],
    ['half \ufffd', '\ufffd a character'],
  ]);
  assert.deepEqual(specs.decode(specs.encode({ labels })), spec);
});

test('messages of a newer version may have unknown fields and enumeration values', () => {
  const newer = newRoot();
  const spec = newer.lookupType('swarm.v1.NodeSpec').add(new protobuf.Field('mood', 500, 'string'));
  newer.lookupEnum('swarm.v1.NodeSpec.Role').add('observer', 77);
  const bytes = spec.encode(spec.fromObject({ name: 'h1', mood: 'good', role: 'observer' })).finish();
  const read = getCodec<object, object>('NodeSpec').decode(bytes);
  assert.deepEqual(read, getCodec<object, object>('NodeSpec').canonical({ name: 'h1', role: 77 }));
  assert.equal('role' in read && read.role, 77);
});

test('bytes are Buffers, whatever kind of array a message was read from', () => {
  const clusters = getCodec<ClusterInput, Cluster>('Cluster');
  const encoded = clusters.encode({ root_ca: { certificate: Buffer.from('PEM') } });
  const within = new Uint8Array([0, ...encoded, 0]).subarray(1, 1 + encoded.length); // as a database returns it
  for (const bytes of [encoded, new Uint8Array(encoded), within]) {
    assert.equal(clusters.decode(bytes).root_ca?.certificate.toString(), 'PEM');
  }
});
