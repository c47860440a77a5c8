/**
 * Gives the parts that the task worker depends on, such as networks and images, access to the worker. It is created
 * after them, once the agent's state is loaded. Until then, every answer is the cautious one.
 */
import type { LogRedaction } from '../../engine/proxy/redacted-logs.js';
import { swarmError } from '../../lib/errors.js';
import { keepText, type TextRedactor } from '../../model/variables/redact.js';
import type { ReadyCheck, Task } from '../../proto/types.js';
import type { TaskWorker } from '../worker.js';

export class TaskLookup {
  #worker: TaskWorker | undefined;

  attach(worker: TaskWorker): void {
    this.#worker = worker;
  }

  hasContainer(containerId: string): boolean {
    return this.#worker?.hasContainer(containerId) ?? false;
  }
  listRunningTasks(): Task[] {
    return this.#worker?.listRunningTasks().map(({ task }) => task) ?? [];
  }
  isUnfinished(taskId: string): boolean {
    return this.#worker?.isUnfinished(taskId) ?? true;
  }
  needsImage(digest: string): boolean {
    return this.#worker?.needsImage(digest) ?? true;
  }
  findRedactor(id: string): TextRedactor {
    return this.#worker?.findRedactor(id) ?? keepText;
  }
  findLogRedaction(containerId: string): LogRedaction | undefined {
    if (!this.#worker) throw swarmError('LOG_WITHHELD', {});
    return this.#worker.findLogRedaction(containerId);
  }
  findReadyCheck(containerId: string): ReadyCheck | undefined {
    const running = this.#worker?.listRunningTasks().find(({ container }) => container.id === containerId);
    return running?.task.spec.ready ?? undefined;
  }
  getNameservers(taskId: string): readonly string[] {
    return this.#worker?.getNameservers(taskId) ?? [];
  }
  publishesPort(port: string): boolean {
    return this.#worker?.publishesPort(port) ?? false;
  }
  async waitForContainerId(taskId: string, signal: AbortSignal): Promise<string | undefined> {
    return this.#worker?.waitForContainerId(taskId, signal);
  }
  handleNetworkDisconnect(containerId: string | undefined): void {
    this.#worker?.handleNetworkDisconnect(containerId);
  }
}
