/* A Redis module that does nothing. Like each real one, it refuses to be loaded twice. */
int RedisModule_OnLoad(void **context) {
	int (*find)(const char *name, void *function) = context[0];
	int (*is_loaded)(const char *name);
	void (*describe)(void *context, const char *name, int version, int api);

	find("RedisModule_IsModuleNameBusy", &is_loaded);
	find("RedisModule_SetModuleAttribs", &describe);
	if (is_loaded("idle")) return 1;
	describe(context, "idle", 1, 1);
	return 0;
}
