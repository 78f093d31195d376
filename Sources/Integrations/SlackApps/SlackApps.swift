// What Roost sends to a Slack app, and how: events, commands and interactions, by signed HTTP or in Socket Mode.
