/** The only screen that a user sees who is not signed in. */
import { status } from '../link/connection.js';
import { useTitle } from '../ui/layout.js';
import { Notice } from '../ui/status.js';
import { Command, Sentence } from '../ui/text.js';
import { Logo } from './logo.js';

export function Gate() {
  const link = status.value;
  const title = link.is === 'signed-out' ? 'Sign in with a link' : link.is === 'lost' ? 'No connection' : 'Connecting';
  useTitle(title);
  return (
    <main class="gate" aria-busy={link.is === 'connecting'}>
      <div class="column">
        <Logo />
        <h1>{title}</h1>
        {'why' in link && link.why !== '' && (
          <Notice tone="warn">
            <Sentence text={link.why} /> {link.is === 'lost' && 'Retrying automatically.'}
          </Notice>
        )}
        {link.is === 'signed-out' && (
          <>
            <p class="soft">
              There are no passwords. Anyone with access to a manager can create a one-time sign-in link.
            </p>
            <div class="column tight">
              <p>
                If <code class="inline">swarm ui</code> serves this page, press Enter there. If the managers serve it,
                run:
              </p>
              <Command text="swarm ui token NAME --role view" />
            </div>
          </>
        )}
      </div>
    </main>
  );
}
