import type { Millis } from '../../lib/clock.js';
import type { App } from '../app.js';
import { SSH_LABEL } from './address.js';
import { pollUntilHealthy } from './wait.js';
import { createWarning } from '../../model/warnings/warning.js';
import { printWarning } from '../render/warning.js';

const RETRY_TIMEOUT_MS: Millis = 15_000;

/**
 * Stores a node's SSH address in its label, and only warns if that fails. `pollUntilHealthy` serves as a plain retry
 * loop here. Retries are needed because each status report of a new node changes the version of the node object, and an
 * update of an outdated version is refused.
 */
export async function storeSshAddress(app: App, id: string, address: string): Promise<void> {
  const updateLabel = async (): Promise<undefined> => {
    const { version, spec } = await app.cluster.getNode({ ref: id });
    const labels = { ...spec.labels, [SSH_LABEL]: address };
    await app.cluster.updateNode({ ref: id, version: version.index, spec: { ...spec, labels } });
  };
  const failure = await pollUntilHealthy(app.io.clock, updateLabel, { timeout: RETRY_TIMEOUT_MS });
  if (failure !== undefined)
    printWarning(
      app.io,
      createWarning('ssh_label_missing', `the node did not get the label ${SSH_LABEL}=${address}: ${failure}`),
    );
}
