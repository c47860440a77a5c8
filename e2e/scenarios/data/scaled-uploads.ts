/** A site with uploads gets more replicas, as a user of Compose would give it. */
import assert from 'node:assert/strict';
import type { chapters } from '../chapters.js';
import type { Cluster } from '../cluster.js';
import { DatabaseProject } from './database-project.js';

const WEB = {
  image: 'busybox',
  pull_policy: 'never',
  command: 'sleep 1d',
  stop_signal: 'SIGKILL',
  volumes: ['uploads:/app/uploads'],
  deploy: { update_config: { monitor: '1ms' } },
};

export async function scaleSiteWithUploads(cluster: Cluster, chapter: ReturnType<typeof chapters>): Promise<void> {
  const { lab } = cluster;
  const project = new DatabaseProject(cluster, 'photos');
  /** Runs the script in each replica that an engine has. Returns what each prints. */
  const runInReplicas = async (script: string): Promise<string[]> => {
    const printed: string[] = [];
    for (const { name } of lab.hosts)
      for (const { id, running } of await cluster.containers(name, 'photos_web'))
        if (running) printed.push((await lab.exec(name, ['docker', 'exec', id, 'sh', '-c', script])).stdout.trim());
    return printed;
  };

  await chapter('each replica of a scaled site has the uploads, and a redeploy changes nothing', async () => {
    await project.writeFile({ services: { web: WEB }, volumes: { uploads: {} } });
    await project.type('swarm stack deploy');
    await runInReplicas('echo photo >/app/uploads/first');
    assert.doesNotMatch(await project.type('swarm service scale photos_web=3'), /warning/i);
    assert.deepEqual(await runInReplicas('cat /app/uploads/first'), ['photo', 'photo', 'photo']);
    const { spec_version } = cluster.service('photos_web');
    assert.doesNotMatch(await project.type('swarm stack deploy'), /warning/i);
    await cluster.caughtUp();
    assert.deepEqual(cluster.service('photos_web').spec_version, spec_version);
    await project.type('swarm stack rm photos');
  });
}
