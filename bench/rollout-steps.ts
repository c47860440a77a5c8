import type { Cluster } from '../e2e/scenarios/cluster.js';

/** Calls `say` whenever the state of an update or of a task changes. */
export function followSteps(cluster: Cluster, say: (text: string) => void): void {
  const known = new Map<string, string>();
  const note = (key: string, text: string): void => {
    if (known.get(key) !== text) say(`    ${text}`);
    known.set(key, text);
  };
  cluster.onEvent(() => {
    for (const { id, spec, update_status: update } of cluster.services) {
      if (update) note(id, `${spec.name}: update ${update.state}`);
      for (const task of cluster.tasks(spec.name)) {
        const version = task.spec.container_spec.env.find((each) => each.startsWith('VERSION'));
        note(task.id, `${spec.name}.${task.slot}, ${version}: ${task.status.state}, wanted ${task.desired_state}`);
      }
    }
  });
}
