import { View } from '../ui/layout.js';

export const AlertsView = () => <View title="Alerts" />;
