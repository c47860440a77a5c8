/**
 * The handlers of all calls that a browser tab can make. A call without a handler is refused, and each handler names
 * the role that it requires.
 */
import type { Calls } from '../protocol/calls.js';
import { actionRows } from './actions/rows.js';
import { alertRows } from './alerts.js';
import { backupSetRows } from './backup-sets.js';
import { deployRows } from './deploy/rows.js';
import { logRows } from './logs/rows.js';
import { networkRows } from './networks.js';
import { nodeRows } from './nodes/rows.js';
import { accessRows } from './access/rows.js';
import { pictureRows } from './picture/rows.js';
import { routeRows } from './routes.js';
import type { Rows } from './row.js';
import { serviceRows } from './services/rows.js';
import { stackRows } from './stacks/rows.js';
import { taskRows } from './tasks/rows.js';
import { terminalRows } from './terminal/rows.js';
import { timelineRows } from './timeline/rows.js';
import { volumeRows } from './volumes.js';

export const rows: Rows<Calls> = {
  ...actionRows,
  ...alertRows,
  ...backupSetRows,
  ...deployRows,
  ...logRows,
  ...networkRows,
  ...nodeRows,
  ...accessRows,
  ...pictureRows,
  ...routeRows,
  ...serviceRows,
  ...stackRows,
  ...taskRows,
  ...terminalRows,
  ...timelineRows,
  ...volumeRows,
};
