/** The entry point of the web UI in the browser. The call `picture` streams the cluster summary that all views read. */
import './style/tokens.css';
import './style/base.css';
import { render } from 'preact';
import { followLinks } from './address.js';
import { follow } from './link/calls.js';
import { applyChange } from './link/cluster.js';
import { start } from './link/connection.js';
import { startTicking } from './link/time.js';
import { App } from './shell/app.js';
import { applyTheme } from './style/theme.js';

applyTheme();
start();
startTicking();
follow('picture', () => ({}), { onItem: applyChange, onEnd: () => undefined });
followLinks();
render(<App />, document.body);
