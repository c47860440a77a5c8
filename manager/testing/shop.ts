/** A stack whose nodes report the write records that a test gives them. */
import { formatRfc3339 } from '../../lib/clock.js';
import { buildWriteRecord, listWritableMounts } from '../../model/directories/write-records.js';
import { STACK_LABEL } from '../../model/labels.js';
import { buildFirstSlotTask } from '../../model/volume/policy.js';
import type { WriteRecordInput } from '../../proto/gen/swarm/v1/WriteRecord.js';
import { makeNode, makeStackRevision } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { findDataRisks, type DataOrigin } from '../rules/datasets/changes.js';
import { buildServiceCreation, buildServiceUpdate } from '../rules/specs/service-writes.js';
import { Hosts } from './host-path-cluster.js';
import { specOf, type SpecOverrides, type VolumeCluster } from './volume-cluster.js';

export function app(name: string, source: string, { image = 'app:1', constraints = [], ...more }: SpecOverrides = {}) {
  const mounts = [{ type: source.startsWith('/') ? ('bind' as const) : ('volume' as const), source, target: '/data' }];
  const task_template = { container_spec: { image, mounts }, placement: { constraints } };
  return specOf(name, { labels: { [STACK_LABEL]: 'shop' }, ...more, task_template });
}

type Evidence = 'unwritten' | 'changed' | 'served';

export class Shop {
  readonly #records = new Map<string, WriteRecordInput & { node: string }>();
  readonly hosts: Hosts;
  readonly cluster: VolumeCluster;

  constructor(hosts: Hosts) {
    this.hosts = hosts;
    this.cluster = hosts.cluster;
  }
  static async start(): Promise<Shop> {
    return new Shop(await Hosts.start());
  }
  get moment() {
    return { view: this.cluster.view, now: this.cluster.clock.now() };
  }

  async write(spec: ServiceSpec, origin: DataOrigin = {}): Promise<void> {
    const stored = this.cluster.view.services.byName(spec.name);
    const options = { accept: ['EMPTY_DATA'], ...origin };
    await this.cluster.change(
      ...(stored
        ? buildServiceUpdate(this.moment, stored, spec, options)
        : buildServiceCreation(this.moment, spec.name, spec, options)),
    );
  }
  /** Runs the service, and has its node report that. */
  async run(spec: ServiceSpec, evidence: Evidence): Promise<void> {
    await this.write(spec);
    await this.cluster.settle(60_000);
    const { node_id, data_epoch, former_name } = this.cluster.task(spec.name);
    for (const [key, record] of this.#records)
      if (record.service === spec.name) await this.report(key, { in_use: false });
    const task = buildFirstSlotTask(spec);
    for (const mount of listWritableMounts(task)) {
      const record = { ...buildWriteRecord(task, mount), former_name };
      const key = [mount.source, node_id, spec.name, mount.target, mount.path, mount.data_folder].join('@');
      this.#records.set(key, { ...record, ...this.#records.get(key), node: node_id, start_epoch: data_epoch });
      await this.report(key, { in_use: true }, evidence);
    }
  }
  /** Stops the service, and has its node report that. */
  async stop(name: string): Promise<void> {
    const object = { ...this.cluster.view.services.byName(name)!, stopped: true };
    await this.cluster.change({ action: 'update', kind: 'service', object });
    await this.cluster.settle(60_000);
    for (const [key, record] of this.#records) if (record.service === name) await this.report(key, { in_use: false });
  }
  async report(key: string, change: WriteRecordInput, evidence?: Evidence): Promise<void> {
    const { cluster } = this;
    const [[found, old] = []] = [...this.#records].filter(([each]) => each === key || each.startsWith(`${key}@`));
    const epoch = Number(old!.start_epoch);
    const epochs = { unwritten: {}, changed: { change_epoch: epoch }, served: { change_epoch: epoch, epoch } };
    const last_write = formatRfc3339(cluster.clock.now());
    this.#records.set(found!, { ...old!, ...change, ...(evidence && epochs[evidence]), last_write });
    const node = cluster.view.nodes.get(old!.node)!;
    const write_records = [...this.#records.values()].filter((record) => record.node === node.id);
    const object = makeNode({ ...node, description: { ...node.description, write_records } });
    await cluster.change({ action: 'update', kind: 'node', object });
  }
  addFile(...services: ServiceSpec[]): Promise<void> {
    const number = this.cluster.view.stackRevisions.byStack('shop').length + 1;
    const object = makeStackRevision({ id: `shop.${number}`, stack: 'shop', number, state: 'succeeded', services });
    return this.cluster.change({ action: 'create', kind: 'stack_revision', object });
  }

  /** Returns whom the change is refused to, because of older data. */
  listRefused(specs: ServiceSpec[], remove_services: string[] = []): string[] {
    return (['user', 'rollback'] as const).filter((actor) =>
      findDataRisks(this.moment, { specs, remove_services }, actor).questions.some(({ code }) => code === 'OLDER_DATA'),
    );
  }
  plan(spec: ServiceSpec): string {
    const { questions, warnings } = findDataRisks(this.moment, { specs: [spec], remove_services: [] });
    return [...questions, ...warnings].map(({ text }) => text).join('\n');
  }
}
