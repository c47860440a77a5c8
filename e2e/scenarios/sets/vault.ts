/** A target for backup sets in a folder that outlives all hosts, with the files that its user keeps elsewhere. */
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import type { Lab } from '../../lab/lab.js';
import type { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

export class Vault {
  readonly address: string;
  readonly password: string;
  readonly #recoveryKey: string;

  constructor(t: TestContext, parent?: string) {
    const keep = folder(t);
    this.address = dirname(folder(t, parent)('empty'));
    this.password = keep('vault.password', 'a long password');
    this.#recoveryKey = keep('recovery.key', 'another and much longer password');
  }

  async addTo(cluster: Pick<Cluster, 'swarm'>): Promise<void> {
    const keys = ['--password-file', this.password, '--recovery-key-file', this.#recoveryKey];
    await cluster.swarm('backup-target', 'create', ...keys, 'vault', this.address);
  }

  /** For a scenario in which the last backup must be the one that it has made. */
  async addAsOnlyTarget(cluster: Pick<Cluster, 'swarm'>): Promise<void> {
    await this.addTo(cluster);
    await cluster.swarm('update', '--default-backups=false');
  }

  /** Runs commands of the manual in the folder with the user's files. */
  type(lab: Lab, host: string, script: string): Promise<string> {
    const typed = script.replace('s3:https://s3.example.com/backups', this.address);
    return lab.must(host, [
      'bash',
      '-eo',
      'pipefail',
      '-c',
      `cd ${dirname(this.password)}; ADDRESS=${this.address}\n${typed}`,
    ]);
  }
}

export const clusterIdOf = async (cluster: Pick<Cluster, 'swarm'>): Promise<string> =>
  (await cluster.swarm('info', '--format', '{{.ClusterID}}')).trim();
