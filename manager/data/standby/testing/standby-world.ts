/** For tests: the leader's loops with the service db, which has a standby, and dumps in the target "vault". */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { HOUR, millisToNanos, formatRfc3339, type Millis } from '../../../../lib/clock.js';
import { runToCompletion } from '../../../../lib/slices.js';
import { FEATURE_LEVEL } from '../../../../lib/version.js';
import { NO_SAMPLES, type HealthSamples } from '../../../../model/health/problem.js';
import { runHealthRules } from '../../../../model/health/rules.js';
import { computeAlertTimes } from '../../../../model/health/times.js';
import { formatCloneVolumeName, isStandbyInSync } from '../../../../model/volume/standby.js';
import type { BackupPolicyInput } from '../../../../proto/gen/swarm/v1/BackupPolicy.js';
import type { HostSample } from '../../../../proto/gen/swarm/v1/HostSample.js';
import type { VolumePolicyInput } from '../../../../proto/gen/swarm/v1/VolumePolicy.js';
import { makeBackupTarget, makeNode } from '../../../../proto/objects.js';
import type { Volume } from '../../../../proto/types.js';
import { RebootLoop } from '../../../services/reboots/reboot-loop.js';
import { servePlanReboot } from '../../../services/reboots/requests.js';
import type { StoreChange } from '../../../store/types.js';
import { NO_PULLS } from '../../../testing/unused-dependencies.js';
import { VolumeCluster } from '../../../testing/volume-cluster.js';
import { createBackupProcedure } from '../../backups/backup.js';
import { LossRestorer } from '../../backups/loss-restorer.js';
import { BackupApi } from '../../backups/requests.js';
import { createRestoreProcedure } from '../../backups/restore.js';
import { VAULT } from '../../backups/testing/backup-world.js';
import { FakeNodes } from '../../backups/testing/fake-nodes.js';
import { moveVolume } from '../../volumes/move-requests.js';
import { VolumeOperationLoop } from '../../volumes/operations.js';
import { VolumeApi } from '../../volumes/requests.js';
import { findStandbyTask } from '../placement.js';
import { EXAMINED_FIELDS, type RawPrimaryExamination } from '../postgres/statements.js';
import { StandbyLoop } from '../standby-loop.js';

/** Its servers are nothing but their synchronous_standby_names. */
export class StandbyWorld {
  readonly cluster: VolumeCluster;
  readonly nodes: FakeNodes;
  readonly volumes: VolumeApi;
  readonly backups: BackupApi;
  /** By the node. */
  readonly settings = new Map<string, string>();
  /** Replaces what the primary says about itself. */
  answers: Partial<RawPrimaryExamination> = {};
  /** By the node. Default: not measured. */
  readonly freeBytes = new Map<string, number>();
  /** What the standby has printed. */
  log = '';
  /** What psql fails with. */
  error = '';
  /** The nodes at the beginning. */
  primary = '';
  standby = '';
  spare = '';

  private constructor(cluster: VolumeCluster) {
    this.cluster = cluster;
    this.nodes = new FakeNodes(cluster.clock);
    this.nodes.before = () => 0;
    this.nodes.more = {
      'archive-command': ({ input }, node) =>
        this.error ? { code: 2, output: this.error } : { code: 0, output: this.#psql(node, input) },
      'volume-survey': ({ names = [] }, node) => ({
        now: cluster.clock.now(),
        found: names.map((name) => [
          name,
          {
            shared: false,
            empty: false,
            modified: 0,
            mark: name === 'data' && node === cluster.volume().node_id ? cluster.volume().mark : '',
          },
        ]),
      }),
      'volume-mark': ({ mark }) => ({ mark }),
      'standby-promote': () => ({ setAside: '' }),
    };
    const options = { ...cluster.options, ...NO_PULLS, callNode: this.nodes.call };
    this.volumes = new VolumeApi(options);
    this.backups = new BackupApi(options);
    const procedures = { backup: createBackupProcedure(options), restore: createRestoreProcedure(options) };
    const samples: Pick<HealthSamples, 'getHostSample'> = {
      getHostSample: (id) =>
        this.freeBytes.has(id)
          ? ({ engine_disk: { used: 0, total: this.freeBytes.get(id) } } as HostSample)
          : undefined,
    };
    const logReader = { read: () => Readable.from([[{ data: Buffer.from(this.log) }]]) };
    for (const Loop of [StandbyLoop, RebootLoop, LossRestorer, VolumeOperationLoop])
      new Loop({ ...options, procedures, samples, logReader }).start();
  }

  static async inSync(policy: VolumePolicyInput = {}): Promise<StandbyWorld> {
    const cluster = await VolumeCluster.start();
    const world = new StandbyWorld(cluster);
    for (const { id } of [...cluster.view.nodes.values()]) await world.boot(id);
    await cluster.change({
      action: 'create',
      kind: 'backup_target',
      object: makeBackupTarget({ id: 'v', spec: VAULT }),
    });
    await world.deploy(policy);
    await world.pass(10_000);
    const { node_id, standby } = cluster.volume();
    assert.ok(standby && isStandbyInSync(cluster.volume()), standby?.waits_for);
    world.primary = node_id;
    world.standby = standby.node_id;
    world.spare = ['h1', 'h2', 'h3'].find((id) => id !== node_id && id !== standby.node_id)!;
    return world;
  }

  deploy(policy: VolumePolicyInput): Promise<void> {
    const backup: BackupPolicyInput = {
      target: 'vault',
      method: 'dump',
      dump: ['dump'],
      load: ['load'],
      ready: ['true'],
    };
    return this.cluster.deploy('db', { volumes: [{ source: 'data', standby: true, backup, ...policy }] });
  }
  async pass(ms: Millis): Promise<void> {
    for (let left = ms; left > 0; left -= 5000) await this.cluster.settle(Math.min(left, 5000));
  }
  /** Lets the request and the loops work for ten seconds. */
  async after<T>(request: Promise<T>): Promise<T> {
    await Promise.allSettled([request, this.pass(10_000)]);
    return request;
  }
  async reboot(ref: string): Promise<void> {
    await this.after(servePlanReboot(this.cluster.options, { ref, action: 'begin', time: millisToNanos(HOUR) }));
  }
  boot(id: string): Promise<void> {
    const { view } = this.cluster;
    const node = view.nodes.get(id)!;
    const description = { ...node.description, feature_level: FEATURE_LEVEL, boot_id: `boot-${view.index}` };
    return this.cluster.change({ action: 'update', kind: 'node', object: makeNode({ ...node, description }) });
  }
  /** In one commit, so that the standby stays recorded as in sync. */
  loseBoth(): Promise<void> {
    const { view, clock } = this.cluster;
    const status = { state: 'down', down_since: formatRfc3339(clock.now()) } as const;
    const lost = [this.primary, this.standby].map((id) => makeNode({ ...view.nodes.get(id), status }));
    return this.cluster.change(...lost.map((object): StoreChange => ({ action: 'update', kind: 'node', object })));
  }
  /** The standby is away for this time, and returns after the primary is lost. */
  async doubleFault(away: Millis = 15_000): Promise<void> {
    await this.cluster.setDown(this.standby);
    await this.pass(away);
    await this.cluster.setDown(this.primary);
    await this.cluster.setUp(this.standby);
    await this.pass(10_000);
  }

  move(): Promise<Volume> {
    return this.after(moveVolume(this.cluster.options, { ref: 'data', node: '', max_pause: 0 }));
  }
  /** Returns the problem that this rule of `swarm status` finds, or "". */
  problem(code: string): string {
    const { view, clock } = this.cluster;
    const facts = { view, now: clock.now(), times: computeAlertTimes(view.cluster()), samples: NO_SAMPLES };
    const found = runToCompletion(runHealthRules(facts)).problems.find(({ rule }) => rule.code === code);
    return found ? [found.text, found.detail, found.advice].join('\n') : '';
  }

  /** The name of the present standby's volume. */
  get clone(): string {
    const { id, node_id } = this.cluster.volume().standby!;
    return formatCloneVolumeName(id, node_id);
  }
  /** The volumes that nodes were told to delete. */
  get removed(): string[] {
    return this.nodes.requests('volume-remove').map(({ name }) => name);
  }
  stateOf(copy: string): string | undefined {
    return this.cluster.volume().copies.find(({ name, node_id }) => (name || node_id) === copy)?.state;
  }

  #psql(node: string, input: string): string {
    const setting = /SET synchronous_standby_names = E?'(.*)'/.exec(input)?.[1];
    if (setting ?? input.includes('RESET synchronous_standby_names')) this.settings.set(node, setting ?? '');
    if (!input.includes('json_build_array')) return '0/1';
    const volume = this.cluster.volume();
    const clone = findStandbyTask(this.cluster.view, volume) ? `${volume.standby?.id}_1` : null;
    const server = { weak_mode: '', folder: '/0', mount: '/0', port: 5432, position: '0/1', is_slot_lost: false };
    const wal = {
      system: '1',
      segment: '0'.repeat(24),
      end: 1,
      digest: '0'.repeat(64),
      matches: true,
      is_ahead: false,
    };
    const pair = { setting: this.settings.get(node) ?? '', clone, flushed: clone && '0/1' };
    const found = { ...server, ...wal, ...pair, data_bytes: 0, logical_slots: [], ...this.answers };
    return JSON.stringify(EXAMINED_FIELDS.map((field) => found[field]));
  }
}
