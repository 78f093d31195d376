"""The routes that need no token, and placeholders in paths and bodies."""

import re

OPEN = {"/health", "/ready", "/metrics", "/openapi.json", "/.well-known/jwks.json", "/auth/register", "/auth/login",
        "/auth/login/options", "/auth/refresh", "/auth/options", "/auth/invites/check", "/media/{}", "/hooks/{}"} | {
            "/v1/links/image/content",
            "/auth/email/confirm", "/auth/password/forgot", "/auth/password/reset", "/auth/unsubscribe/{}",
            "/auth/links/check", "/auth/oidc/{}/start", "/auth/oidc/{}/callback", "/auth/oidc/{}/logout",
            "/auth/saml/{}/start", "/auth/saml/{}/acs", "/auth/saml/{}/metadata"} | {
            f"/api/v1/hooks.incoming/{{}}{tool}" for tool in ("", "/github", "/alertmanager", "/grafana")} | {
                f"/api/{method}" for method in (
                    "{}", "auth.test", "chat.postMessage", "chat.update", "chat.delete", "files.getUploadURLExternal",
                    "files.completeUploadExternal", "apps.connections.open", "respond/{}")}


def fill(value, names):
    if isinstance(value, dict):
        return {key: fill(inner, names) for key, inner in value.items()}
    return re.sub(r"\{(\w+)\}", lambda m: names[m[1]], value) if isinstance(value, str) else value
