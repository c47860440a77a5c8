/** The entry to terminals. The drawer and its emulator are loaded with the first one. */
import { SquareTerminal } from 'lucide-preact';
import { useEffect } from 'preact/hooks';
import type { TaskSummary } from '../../protocol/picture.js';
import { hasRole } from '../link/connection.js';
import { Button, type Look } from '../ui/button.js';
import { lazy } from '../ui/lazy.js';
import { mayHaveShell, openShell, shells, targetOf } from './shells.js';

/** Opens a terminal in a task. Shows nothing to a user who may not, or if the task does not run. */
export function TerminalButton({ task, onOpen, ...look }: Look & { task: TaskSummary; onOpen?: () => void }) {
  if (!hasRole('admin') || !mayHaveShell(task)) return null;
  const children = look.children ?? (look.label === undefined ? 'Terminal' : undefined);
  const open = (): void => {
    onOpen?.();
    openShell(targetOf(task));
  };
  return (
    <Button icon={SquareTerminal} {...look} onClick={open}>
      {children}
    </Button>
  );
}

const Drawer = lazy(async () => (await import('./drawer.js')).Drawer, { isSilent: true });

export function TerminalHost() {
  // Whoever signs in next must not get new shells in these tasks.
  useEffect(() => () => void (shells.value = []), []);
  return shells.value.length > 0 ? <Drawer /> : null;
}
