import { View } from '../ui/layout.js';

export const MapView = () => <View title="Map" />;
