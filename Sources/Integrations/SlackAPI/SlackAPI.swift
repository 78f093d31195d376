// Slack's Web API as a translation onto `UseCases`: its ids, its objects and its methods.
